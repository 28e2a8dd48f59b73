package io.kadmos.config.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.cli.Cli;

final class CommandLineTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
            "-kadmos.node.data-dir=/x  | invalid argument \"-kadmos.node.data-dir=/x\": it must be written as --k",
            "-Dkadmos.node.name=a      | invalid argument \"-Dkadmos.node.name=a\": JVM options",
            "kadmos.node.name=a        | invalid argument \"kadmos.node.name=a\": a setting must be",
            "--=x                      | invalid argument \"--=x\"",
            "–kadmos.node.name=a       | invalid argument \"–kadmos.node.name=a\"",
            "--kadmos.node.name        | argument --kadmos.node.name has no value: it must be written as",
            "--kadmos.peer.insecure    | argument --kadmos.peer.insecure has no value",
            "--verison                 | unknown argument \"--verison\"; did you mean --version?",
            "-help                     | unknown argument \"-help\"; did you mean --help?"})
    void rejectsMalformedArguments(String argument, String line) {
        assertThat(refusal(argument)).startsWith(line).doesNotContain("\n");
    }

    @Test
    void refusesASettingThatIsGivenTwiceHoweverItIsWritten() {
        for (String second : List.of("--kadmos.node.data-dir=/b", "--kadmos.node.data-dir=/a", "--kadmos.node.dataDir=",
                "--KADMOS.NODE.DATA_DIR=/b")) {
            assertThat(refusal("--kadmos.node.data-dir=/a", second)).contains("is given twice").doesNotContain("\n");
        }
        assertThat(refusal("--kadmos.peer.seeds=a:1", "--kadmos.peer.Seeds=b:1")).contains("with commas");
        assertThat(refusal("--kadmos.peer.seeds=a:1", "--kadmos.peer.seeds[0]=b:1")).contains("is given twice");
        assertThat(refusal("--kadmos.peer.seeds[0]=b:1", "--kadmos.peer.seeds=a:1")).contains("is given twice");
        assertThat(read(List.of("--kadmos.peer.seeds[0]=a:1", "--kadmos.peer.seeds[1]=b:1")))
                .isEqualTo(new CommandLine.OneNode());
    }

    @Test
    void keepsTheMessageOneLine() {
        assertThat(refusal("server.port=two\nlines\u001b[31m")).contains("two?lines").doesNotContain("\n", "\u001b");
    }

    @Test
    void startsNodes() {
        assertThat(read(List.of())).isEqualTo(new CommandLine.OneNode());
        assertThat(
                read(List.of("--kadmos.node.name=a", "--server.port=0", "--debug", "--kadmos.peer.seeds=")))
                .isEqualTo(new CommandLine.OneNode());
        assertThat(read(List.of("--local-cluster"))).isEqualTo(new CommandLine.Local(List.of()));
        assertThat(read(List.of("--local-cluster", "--debug")))
                .isEqualTo(new CommandLine.Local(List.of("--debug")));
        assertThat(CommandLine.read(List.of("demo", "--help"), Set.of("get")))
                .isEqualTo(new CommandLine.Demo(List.of("--help")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"serve", "", "-", "--", "-Xmx64m", "-Dmine=1", "--mine", "--mine=1 --mine=2",
            "--debug --debug", "--kadmos.peer.seeds=a:1 --kadmos.peer.seeds=b:1",
            "--spring.profiles.active=a --spring.profiles.active=b"})
    void leavesOtherArgumentsToTheCheckOfTheSettings(String arguments) {
        assertThat(read(List.of(arguments.split(" ", -1)))).isEqualTo(new CommandLine.OneNode());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ls", "GET k", "stop", "--url http://a ls", "--retry-for 5 get k", "--server.port=1 status",
            "--debug status", "serve status", "get --help", "server", "start", "run --server.port=1"})
    void startsNoNodeInPlaceOfACommand(String arguments) {
        assertThat(CommandLine.read(List.of(arguments.split(" ")), Set.of("get", "status")))
                .isEqualTo(new CommandLine.Client());
    }

    @ParameterizedTest
    @ValueSource(strings = {"serve", "serve --server.port=1", "", "kadmos-0.3.0.jar", "mine=1", "--mine status"})
    void startsANodeIfNoArgumentIsACommandOfTheClient(String arguments) {
        assertThat(CommandLine.read(List.of(arguments.split(" ")), Set.of("get", "status")))
                .isEqualTo(new CommandLine.OneNode());
    }

    @Test
    void refusesSettingsThatWouldBeIgnored() {
        assertThat(refusal("--", "--kadmos.node.name=a")).contains("must come before the argument --");
        assertThat(refusal("--local-cluster", "--kadmos.http.auth.mode=token")).contains("neither tokens nor TLS");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "-h"})
    void printsEverySettingWithDefaultAndDescription(String word) {
        assertThat(read(List.of("--kadmos.node.nme=x", word)))
                .isInstanceOfSatisfying(CommandLine.Print.class, print -> {
                    assertThat(print.text()).contains("--kadmos.node.data-dir=./data\n", "--server.port=8080\n",
                            "--management.server.port=9080\n", "--kadmos.cluster.initial-members=\n");
                    SettingNames.defaults().keySet().stream().filter(each -> each.startsWith("kadmos.")).forEach(
                            each -> assertThat(print.text())
                                    .containsPattern("(?m)^  --\\Q" + each + "\\E=.*\n {6}\\S"));
                });
    }

    @Test
    void printsTheVersion() {
        assertThat(read(List.of("--version"))).isInstanceOfSatisfying(CommandLine.Print.class,
                print -> assertThat(print.text()).startsWith("Kadmos ").hasLineCount(1));
    }

    @Test
    void listsEveryCommandInTheHelp() {
        assertThat(read(List.of("--help"))).isInstanceOfSatisfying(CommandLine.Print.class, print -> {
            String usage = print.text().substring(0, print.text().indexOf("Kadmos settings"));
            assertThat(usage.split("[\\s,]+")).containsAll(Cli.commands()).contains("[serve]", "demo", "dev");
        });
    }

    private static CommandLine read(List<String> arguments) {
        return CommandLine.read(arguments, Cli.commands());
    }

    private static String refusal(String... arguments) {
        return read(List.of(arguments)) instanceof CommandLine.Refuse(String line) ? line : "understood";
    }
}
