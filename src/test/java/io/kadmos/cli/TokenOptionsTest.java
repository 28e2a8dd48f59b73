package io.kadmos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.cli.common.Failure;

/** The options of a new token, as scripts get them wrong. */
final class TokenOptionsTest {

    private static Invocation create(String options) {
        return Invocation.of(Map.of(), ("token create " + options).split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --prefix a/ --allow write --prefix b/ --allow read | every --allow     | write,read for the prefix "b/"
            --prefix= --allow read                             | --prefix is empty | read for all keys
            --prefix a/,b/ --json                              | comma in --prefix | for the prefix "a/,b/"
            """)
    void warnsAndPrintsTheResultingRules(String options, String warning, String rule) {
        assertThat(create(options)).returns(0, Invocation::exitCode).extracting(Invocation::err).asString()
                .contains(warning, rule);
    }

    @Test
    void givesEachPrefixItsOwnPermissions() {
        Invocation created = create("--rule a/=read,write --rule year=27/=read --rule monitor");

        assertThat(created.err()).doesNotContain("Warning");
        assertThat(created.succeeded()).containsSubsequence("\"a/\"", "[read, write]", "\"year=27/\"", "[read]", "\"\"",
                "[monitor]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--rule app/=read,write --rule app/secret/=read",
            "--rule app/secret/=read --rule monitor --rule a=write --rule app/secret/x=delete --json"})
    void printsWhatAShorterPrefixAddsToARule(String options) {
        assertThat(create(options)).returns(0, Invocation::exitCode).extracting(Invocation::err).asString().contains(
                "Warning: rules add up, so the prefix \"app/secret/\" also gets write from",
                "Allows read,write for the prefix \"app/secret/\"");
    }

    @Test
    void doesNotWarnOfARuleThatAllowsMoreThanAShorterPrefix() {
        assertThat(create("--rule app/=read --rule app/in/=read --rule app/in/=write").err()).doesNotContain("Warning")
                .contains("Allows read for the prefix \"app/\"")
                .containsOnlyOnce("the prefix \"app/in/\"").contains("Allows read,write for the prefix \"app/in/\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"=read", "=admin", "a/", "a/=", "a/=admin", "a/=read --allow write", "a/=read --prefix b/"})
    void refusesAnAmbiguousRule(String rule) {
        assertThat(create("--rule " + rule)).returns(Failure.USAGE, Invocation::exitCode).extracting(Invocation::err)
                .asString().contains("--rule");
    }
}
