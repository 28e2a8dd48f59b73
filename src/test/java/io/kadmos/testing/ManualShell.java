package io.kadmos.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.function.UnaryOperator;
import org.awaitility.core.ConditionFactory;

/**
 * One bash session that runs steps of the manual in order, as a reader's terminal does. A step fails if one of its
 * commands exits with an error, or if the output differs from what the page shows.
 */
public final class ManualShell implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL = Duration.ofMillis(20);

    private final Path directory;
    private final UnaryOperator<String> relocation;
    private final Process bash;
    private final Writer input;
    private int count;

    /**
     * Starts bash in an empty directory. Skips the test if a program that the examples use is not installed.
     *
     * @param relocation replaces the documented ports and paths in a command with those of the test
     */
    public ManualShell(Path directory, UnaryOperator<String> relocation) throws IOException {
        Tool.named("curl");
        Tool.named("gzip");
        this.directory = Files.createDirectories(directory);
        this.relocation = relocation;
        Files.writeString(directory.resolve(".curlrc"), "silent\nshow-error\nnoproxy = \"*\"\n");
        ProcessBuilder builder = new ProcessBuilder(Tool.named("bash").path().toString()).directory(directory.toFile())
                .redirectErrorStream(true).redirectOutput(directory.resolve("bash.log").toFile());
        builder.environment().put("CURL_HOME", directory.toString());
        bash = builder.start();
        input = bash.outputWriter(UTF_8);
        send(": > failed; trap 'echo \"$BASH_COMMAND\" >> failed' ERR");
    }

    /** Sends commands to the shell unchanged, without waiting for them. */
    public void send(String commands) throws IOException {
        input.write(commands + "\n");
        input.flush();
    }

    /** A stream runs in the background while the step after it causes the events that the page shows. */
    public void run(List<ManualStep> steps) throws IOException {
        assertThat(steps).isNotEmpty();
        Iterator<ManualStep> remaining = steps.iterator();
        while (remaining.hasNext()) {
            ManualStep step = remaining.next();
            if (step.isStream()) {
                stream(step, remaining.next());
            } else {
                run(step);
            }
        }
    }

    private void run(ManualStep step) throws IOException {
        String output = nextOutputFile();
        send("{ " + relocation.apply(step.commands()) + "} > " + output + " < /dev/null; : > " + output + ".done");
        awaiting(step).until(() -> Files.exists(directory.resolve(output + ".done")) || !bash.isAlive());
        assertThat(bash.isAlive()).as("bash accepts %s%s", step.commands(), read("bash.log")).isTrue();
        assertThat(read("failed")).as("failed commands; output: %s%s", read(output), read("bash.log")).isEmpty();
        assertOutput(step, output);
    }

    private void stream(ManualStep step, ManualStep cause) throws IOException {
        String output = nextOutputFile();
        send("{ exec " + relocation.apply(step.commands()) + "} > " + output + " < /dev/null & stream=$!");
        awaiting(step).until(() -> !read(output).isEmpty());
        run(cause);
        awaiting(step).untilAsserted(() -> assertOutput(step, output));
        send("kill $stream");
    }

    private void assertOutput(ManualStep step, String output) throws IOException {
        assertThat(read(output)).as(step.commands()).matches(step::matches, "has the lines " + step.expected());
    }

    private String nextOutputFile() throws IOException {
        count++;
        return Files.createFile(directory.resolve("step-" + count)).getFileName().toString();
    }

    private String read(String file) throws IOException {
        return new String(Files.readAllBytes(directory.resolve(file)), UTF_8);
    }

    private static ConditionFactory awaiting(ManualStep step) {
        return await(step.commands()).atMost(TIMEOUT).pollInterval(POLL);
    }

    @Override
    public void close() {
        List<ProcessHandle> started = bash.descendants().toList();
        bash.destroyForcibly().onExit().join();
        started.forEach(ProcessHandle::destroyForcibly);
        started.forEach(process -> process.onExit().join());
    }
}
