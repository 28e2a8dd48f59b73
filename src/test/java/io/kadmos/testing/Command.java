package io.kadmos.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** A client command of the packaged jar, in its own process. */
public record Command(Process process, Path outFile, Path errFile) {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** Starts a command with the URLs of these nodes. Its output goes to files in the directory. */
    public static Command start(Path directory, List<ProcessNode> nodes, String... arguments) throws IOException {
        Path out = Files.createTempFile(directory, "command", ".out");
        Path err = Files.createTempFile(directory, "command", ".err");
        ProcessBuilder builder = JavaCommand.kadmos(arguments).builder().redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().put("KADMOS_URL",
                nodes.stream().map(node -> "http://" + node.address()).collect(Collectors.joining(",")));
        nodes.stream().flatMap(node -> node.token().stream())
                .forEach(token -> builder.environment().put("KADMOS_TOKEN", token));
        return new Command(builder.start(), out, err);
    }

    public int exitCode() throws InterruptedException {
        assertThat(process.waitFor(TIMEOUT)).as("the command ends").isTrue();
        return process.exitValue();
    }

    public String succeeded() throws IOException, InterruptedException {
        assertThat(exitCode()).as(out() + err()).isZero();
        return out();
    }

    public String out() throws IOException {
        return Files.readString(outFile);
    }

    public String err() throws IOException {
        return Files.readString(errFile);
    }
}
