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
            ci                                                 | --prefix, --rule or --all-keys
            ci --allow read                                    | --prefix, --rule or --all-keys
            ci --allow backup,delete                           | --prefix, --rule or --all-keys
            --prefix= --allow read                             | --prefix must not be empty
            --rule =read                                       | for access to all keys, use --all-keys
            --prefix a/ --prefix=                              | --prefix must not be empty
            --prefix a/ --allow write --prefix b/ --allow read | use --rule
            --all-keys --prefix a/                             | must not be combined
            --all-keys --rule a/=read                          | must not be combined
            """)
    void refusesOptionsThatWouldGrantMoreThanTheySay(String options, String error) {
        assertThat(create(options)).returns(Failure.USAGE, Invocation::exitCode).returns("", Invocation::out)
                .extracting(Invocation::err).asString().contains(error);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --all-keys                           | Allows read,write,delete for all keys
            --all-keys --allow read              | Allows read for all keys
            --allow backup                       | Allows backup for all keys
            --allow read,write,delete,admin      | Allows read,write,delete,admin for all keys
            --prefix a/ --prefix b/ --allow read | Allows read for the prefix "b/"
            --prefix a/,b/ --json                | a comma in --prefix is part of the prefix
            """)
    void printsTheResultingRules(String options, String report) {
        assertThat(create(options)).returns(0, Invocation::exitCode).extracting(Invocation::err).asString()
                .contains(report);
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
