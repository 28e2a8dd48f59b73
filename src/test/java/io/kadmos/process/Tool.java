package io.kadmos.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A local program that a test requires. If it is missing, the test is skipped with a message. */
record Tool(Path path) {

    /** Finds the program on the PATH. */
    static Tool named(String name) {
        String searched = System.getenv().getOrDefault("PATH", "");
        List<Path> found = Stream.of(searched.split(File.pathSeparator, -1)).map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable).toList();
        assumeTrue(!found.isEmpty(), name + " is not installed");
        return new Tool(found.getFirst());
    }

    /** Runs the program to completion. */
    Result run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(path.toString()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }

    /** The exit status and output of a run. */
    record Result(int status, String output) {}
}
