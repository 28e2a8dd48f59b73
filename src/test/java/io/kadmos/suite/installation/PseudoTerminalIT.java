package io.kadmos.suite.installation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.cli.Invocation;
import io.kadmos.format.Json;
import io.kadmos.http.RunningGateway;
import io.kadmos.testing.JavaCommand;
import io.kadmos.testing.Tool;

/** Commands whose output and messages go to one terminal that is recorded, as with {@code docker exec -t}. */
@Tag("long")
final class PseudoTerminalIT {

    private static final String PROGRESS = "\r\033[K[";

    @AutoClose
    private static RunningGateway node;
    private static String url;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() {
        node = RunningGateway.start();
        url = "http://127.0.0.1:" + node.port("local.server.port");
        node.put("/kv/kept/a", "value");
    }

    @Test
    void aBackupRefusesATerminalThatAlsoGetsTheMessages() throws Exception {
        Tool.Result backup = inTerminal("backup -");
        assertThat(backup.status()).as(backup.output()).isEqualTo(2);
        assertThat(backup.output()).contains("omit -t", "pipe").doesNotContain("kept/a");
    }

    @Test
    void aBackupCanBeRestoredIfOneOfItsStreamsIsRedirected() throws Exception {
        Path piped = directory.resolve("piped");
        assertThat(inTerminal("backup - --prefix kept/ | cat > '" + piped + "'").succeeded()).contains(PROGRESS);
        Path recorded = Files.writeString(directory.resolve("recorded"),
                inTerminal("backup - --prefix kept/ 2> /dev/null").succeeded());
        for (Path file : new Path[]{piped, recorded}) {
            assertThat(Invocation.of(Map.of("KADMOS_URL", url), "restore", file.toString(), "--yes").succeeded())
                    .startsWith("Restored 1 key");
        }
    }

    @Test
    void aJsonResultHasNoProgressBarUnlessItIsRedirected() throws Exception {
        String backup = "backup --prefix kept/ '" + directory.resolve("backup") + "'";
        assertThat(Json.parse(inTerminal(backup + " --json").succeeded())).isPresent();
        assertThat(inTerminal("restore --yes --json '" + directory.resolve("backup") + "'").succeeded())
                .contains("\"imported\":1").doesNotContain(PROGRESS);
        assertThat(inTerminal(backup + " --json > /dev/null").succeeded()).contains(PROGRESS);
        assertThat(inTerminal(backup).succeeded()).contains(PROGRESS, "Wrote 1 key");
    }

    @Test
    void aValueIsWrittenToTheTerminalUnchanged() throws Exception {
        assertThat(inTerminal("get kept/a").succeeded()).isEqualTo("value");
    }

    private static Tool.Result inTerminal(String arguments) throws Exception {
        return Tool.named("script").run("--quiet", "--return", "--command",
                "KADMOS_URL=" + url + " " + JavaCommand.kadmos().quoted() + " " + arguments, "/dev/null");
    }
}
