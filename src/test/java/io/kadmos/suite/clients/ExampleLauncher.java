package io.kadmos.suite.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.tools.ToolProvider;
import org.springframework.util.FileSystemUtils;

import io.kadmos.testing.JavaCommand;
import io.kadmos.testing.ProcessNode;
import io.kadmos.testing.Tool;

/** Prepares programs for the clients of the checkout, which takes far less time than {@link InstalledClients}. */
final class ExampleLauncher {

    private final Path directory;
    private final Path python = Tool.named("python3.9").path();
    private final Path node = Tool.named("node").path();

    ExampleLauncher(Path directory) throws IOException {
        this.directory = directory;
        Path clients = Path.of("src/clients").toAbsolutePath();
        FileSystemUtils.copyRecursively(clients.resolve("python/kadmos"), directory.resolve("kadmos"));
        FileSystemUtils.copyRecursively(clients.resolve("javascript"), directory.resolve("node_modules/kadmos-client"));
    }

    /** The error output of the program is part of its output. */
    ProcessBuilder prepare(ClientLanguage language, String source, Map<String, String> environment) throws IOException {
        Path own = Files.createTempDirectory(directory, "example");
        ProcessBuilder builder = switch (language) {
            case JAVA -> compile(own, source).builder();
            case PYTHON -> new ProcessBuilder(python.toString(), "-c", source);
            case JAVASCRIPT -> new ProcessBuilder(node.toString(),
                    Files.writeString(own.resolve("example.mjs"), source).toString());
        };
        builder.environment().keySet().removeIf(variable -> variable.startsWith("KADMOS_"));
        builder.environment().putAll(environment);
        return builder.directory(directory.toFile()).redirectErrorStream(true);
    }

    private static JavaCommand compile(Path classes, String body) throws IOException {
        Path file = Files.writeString(classes.resolve("Example.java"),
                InstalledClients.MAIN_CLASS.replace("NAME", "Example").replace("BODY", body));
        String jar = ProcessNode.jar().toAbsolutePath().toString();
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, "-cp", jar, file.toString());
        assertThat(status).as("%s", errors.toString(UTF_8)).isZero();
        return JavaCommand.forClient().with("-cp", jar + File.pathSeparator + classes, "Example");
    }
}
