package io.kadmos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The jobs of the test workflow start in a new container, which lacks what a developer's machine has. */
final class WorkflowTest {

    private static final Path WORKFLOW = Path.of(".github/workflows/test.yml");

    /** On overlayfs, {@code chattr +i} does not stop the writes of a loop device, so a test cannot break its disk. */
    @Test
    void temporaryFilesAreOnARealFileSystem() throws IOException {
        assertThat(Files.readString(WORKFLOW)).containsPattern("docker run .*--volume /tmp\\s");
    }

    @Test
    void theStageThatRunsTheProceduresInstallsIp() throws IOException {
        assertThat(Files.readString(Path.of("src/test/procedures/machines.sh"))).contains("ip link");
        assertThat(Files.readString(Path.of(".ci/run")))
                .containsPattern("stage_installation\\(\\) \\{[^}]*ip:iproute2");
    }

    @Test
    void testsCommitsThatReachTheMainBranchWithoutAPullRequest() throws IOException {
        assertThat(Files.readString(WORKFLOW)).containsPattern("push:\\s+branches: \\[main]");
    }
}
