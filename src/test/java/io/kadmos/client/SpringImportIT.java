package io.kadmos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.mock.env.MockPropertySource;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;
import io.kadmos.testing.ManualPage;

/** Spring Boot loads settings from a node as docs/reference/frameworks.md says. */
@Tag("long")
final class SpringImportIT {

    private static final String HEADING = "Importing Spring settings";

    @Test
    void springImportsAKeyAndFailsWithoutIt(@TempDir Path directory) throws IOException, InterruptedException {
        Path tokens = Files.writeString(directory.resolve("tokens.yaml"),
                "tokens:\n" + TokenFile.token("app", "app/", "read, write"));
        try (RunningGateway gateway = RunningGateway.start("--kadmos.http.auth.mode=token",
                "--kadmos.http.auth.tokens-file=" + tokens)) {
            String address = "app:the-token-of-app@127.0.0.1:" + gateway.port("local.server.port");
            Path file = Files.writeString(directory.resolve("application.properties"),
                    ManualPage.examples(HEADING, "properties", 1).getFirst().replace("localhost:8080", address));
            assertThatThrownBy(() -> load(file)).hasMessageContainingAll("app/application.yaml", "the-token-of-app");

            assertThat(new ProcessBuilder("sh", "-c",
                    ManualPage.examples(HEADING, "sh", 1).getFirst().replace("localhost:8080", address)).start()
                    .waitFor()).isZero();
            assertThat(load(file).getProperty("greeting")).isEqualTo("hello");
        }
    }

    private static StandardEnvironment load(Path file) {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources()
                .addFirst(new MockPropertySource().withProperty("spring.config.location", file.toUri().toString()));
        ConfigDataEnvironmentPostProcessor.applyTo(environment);
        return environment;
    }
}
