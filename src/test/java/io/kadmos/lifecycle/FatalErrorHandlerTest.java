package io.kadmos.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.platform.process.FatalErrorHandler;
import io.kadmos.testing.JavaCommand;

@Tag("long")
final class FatalErrorHandlerTest {

    /** Allows for JVM startup on a busy machine; the exit itself is immediate. */
    private static final long TIMEOUT_SECONDS = 120;

    @TempDir
    private Path directory;
    @TempDir
    private Path logs;

    @ParameterizedTest
    @ValueSource(strings = {"platform thread", "virtual thread", "event loop", "disk writer", "reload timer",
            "caught and logged"})
    void endsTheProcessWithOneLineWhenTheHeapIsExhausted(String kind) throws Exception {
        Process process = start(kind);
        assertThat(errors(process)).hasSize(1).first().asString().startsWith("the JVM is out of memory");
        assertThat(process.exitValue()).isEqualTo(FatalErrorHandler.EXIT_STATUS);
    }

    @Test
    void haltsAndLogsTheCauseWhenAnInvariantFails() throws Exception {
        Process process = start("invariant");

        assertThat(errors(process)).isEmpty();
        assertThat(process.exitValue()).isEqualTo(FatalErrorHandler.INVARIANT_EXIT_STATUS);
        assertThat(logs.resolve("out")).content().containsOnlyOnce("a safety invariant failed")
                .contains("slot 7: the epoch would fall", "ExhaustedProcess.java");
    }

    @Test
    void endsTheProcessWhenAStackIsExhausted() throws Exception {
        Process process = start("stack");
        assertThat(errors(process)).hasSize(1).first().asString().startsWith("stack overflow in a JVM thread");
        assertThat(process.exitValue()).isEqualTo(FatalErrorHandler.EXIT_STATUS);
    }

    private Process start(String kind) throws IOException {
        return JavaCommand.withoutCache().with("-Xmx32m", "-cp",
                System.getProperty("java.class.path"), ExhaustedProcess.class.getName(), kind,
                directory.toString()).builder().redirectOutput(logs.resolve("out").toFile()).start();
    }

    private static List<String> errors(Process process) throws IOException, InterruptedException {
        try {
            assertThat(process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)).as("it ends").isTrue();
            return new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        } finally {
            process.destroyForcibly();
        }
    }
}
