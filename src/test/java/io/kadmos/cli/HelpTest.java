package io.kadmos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class HelpTest {

    private static String output(String arguments) {
        return Invocation.of(Map.of("KADMOS_URL", "no URL"), arguments.split(" ")).succeeded();
    }

    @Test
    void helpShowsACommandAndNeverRunsIt() {
        assertThat(output("help")).isEqualTo(output("--help"));
        assertThat(output("help put")).isEqualTo(output("put --help"));
        assertThat(output("help token add")).isEqualTo(output("token add --help"));
        assertThat(output("help delete --")).isEqualTo(output("delete --help"));
    }

    @Test
    void helpNamesAnUnknownCommandAndSucceeds() {
        assertThat(output("help bogus")).isEqualTo(output("--help"));
        assertThat(output("help token bogus")).isEqualTo(output("token --help"));
        assertThat(output("help put key")).isEqualTo(output("put --help"));
        assertThat(Invocation.of(Map.of(), "help", "bogus").err()).contains("unknown command \"bogus\"");
    }

    @Test
    void theReferenceListsEveryCommand() throws IOException {
        String page = Files.readString(Path.of("docs/reference/cli.md"));
        assertThat(Cli.commands())
                .allSatisfy(command -> assertThat(page).containsPattern("(?m)^\\| (`[^`]*`, )*`" + command + "[ `]"));
    }

    @Test
    void versionPrintsTheVersion() {
        assertThat(output("version")).matches("Kadmos \\d+\\.\\d+\\.\\d+\n");
    }

    @Test
    void completionHasTheCommandsOfTheLauncher() {
        assertThat(output("completion")).contains("_kadmos_serve", "_kadmos_demo", "_kadmos_train");
    }
}
