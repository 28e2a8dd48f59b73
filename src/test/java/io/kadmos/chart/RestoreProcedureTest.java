package io.kadmos.chart;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the restore commands of the chart's README in a shell whose {@code kubectl} records its calls. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no sh")
final class RestoreProcedureTest {

    private static final Pattern COMMANDS = Pattern.compile("(?s)```sh\n(.*?)```");
    private static final String KUBECTL = """
            kubectl() {
                case $1 in create | wait | logs | delete) echo "$*" >> calls ;; esac
                [ "$1" != wait ] || $WAIT_SUCCEEDS
            }
            """;

    @TempDir
    private Path directory;

    @Test
    void waitsForEachJobBeforeReadingItsLogAndDeletingIt() throws Exception {
        List<String> calls = calls(true);
        assertThat(calls).map(call -> call.substring(0, call.indexOf(' ')))
                .containsExactly("create", "wait", "logs", "delete", "create", "wait", "logs", "delete");
        // By default, kubectl waits for 30 seconds. A wait for the condition Complete would miss a failure.
        assertThat(calls).filteredOn(call -> call.startsWith("wait")).allSatisfy(call -> assertThat(call)
                .contains("job/kadmos-restore", "--timeout=", "--for=jsonpath={.status.conditions[].status}=True"));
    }

    @Test
    void keepsARunningJobIfTheWaitFails() throws Exception {
        assertThat(calls(false)).anyMatch(call -> call.startsWith("wait")).noneMatch(call -> call.startsWith("delete"));
    }

    private List<String> calls(boolean waitSucceeds) throws Exception {
        String readme = Files.readString(RenderedChart.CHART.resolve("README.md"));
        int start = readme.indexOf("### Restoring a backup");
        String commands = COMMANDS.matcher(readme.substring(start, readme.indexOf("\n##", start))).results()
                .map(block -> block.group(1)).collect(Collectors.joining());
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", KUBECTL + commands).directory(directory.toFile())
                .redirectErrorStream(true);
        builder.environment().put("WAIT_SUCCEEDS", Boolean.toString(waitSucceeds));
        Process shell = builder.start();
        assertThat(new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8)).isEmpty();
        assertThat(shell.waitFor()).isEqualTo(waitSucceeds ? 0 : 1);
        return Files.readAllLines(directory.resolve("calls"));
    }
}
