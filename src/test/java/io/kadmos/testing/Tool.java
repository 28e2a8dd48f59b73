package io.kadmos.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A local program that a test requires. If it is missing, the test is skipped with a message. */
public record Tool(Path path) {

    private static final Duration TIMEOUT = Duration.ofMinutes(15);

    /** Finds the program on the PATH. */
    public static Tool named(String name) {
        String searched = System.getenv().getOrDefault("PATH", "");
        List<Path> found = Stream.of(searched.split(File.pathSeparator, -1)).map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable).toList();
        assumeTrue(!found.isEmpty(), name + " is not installed");
        return new Tool(found.getFirst());
    }

    /** Runs the program to completion. */
    public Result run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(path.toString()));
        command.addAll(List.of(arguments));
        Path log = Files.createTempFile("tool", ".log");
        Process process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try (Script running = new Script(process, log)) {
            if (!process.waitFor(TIMEOUT)) {
                throw new AssertionError(command + " does not end:\n" + running.output());
            }
            return new Result(process.exitValue(), running.output());
        } finally {
            Files.delete(log);
        }
    }

    /** The exit status and output of a run. */
    public record Result(int status, String output) {

        /** Requires the exit status 0, and returns the output. */
        public String succeeded() {
            assertThat(status).as(output).isZero();
            return output;
        }
    }
}
