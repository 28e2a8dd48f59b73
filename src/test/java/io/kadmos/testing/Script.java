package io.kadmos.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A bash script that runs in the background, and stops at its first failing command. */
public record Script(Process process, Path log) implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** Starts a script in a directory, with additional environment variables. */
    public static Script start(Path directory, Map<String, String> environment, String text) throws IOException {
        Path log = Files.createTempFile(directory, "script", ".log");
        ProcessBuilder builder = new ProcessBuilder(Tool.named("bash").path().toString(), "-euo", "pipefail", "-c",
                text)
                .directory(directory.toFile()).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().putAll(environment);
        Process process = builder.start();
        process.getOutputStream().close();
        return new Script(process, log);
    }

    /** The output so far. */
    public String output() throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    /** Waits for the script, requires that it succeeded, and returns its output. */
    public String succeed() throws IOException, InterruptedException {
        return succeed(TIMEOUT);
    }

    public String succeed(Duration limit) throws IOException, InterruptedException {
        try {
            assertThat(process.waitFor(limit)).as("the script ends:%n%s", output()).isTrue();
            assertThat(process.exitValue()).as("exit status of:%n%s", output()).isZero();
            return output();
        } finally {
            close();
        }
    }

    @Override
    public void close() {
        List<ProcessHandle> started = process.descendants().toList();
        process.destroyForcibly();
        started.forEach(ProcessHandle::destroyForcibly);
    }
}
