package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.http.RunningGateway;
import io.kadmos.testing.JavaCommand;
import io.kadmos.testing.ManualPage;
import io.kadmos.testing.ProcessNode;
import io.kadmos.testing.Script;

/** Runs the recipes for configuration as they are printed, with the archive's launcher. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
final class ConfigurationRecipesIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @AutoClose
    private static RunningGateway node;

    @TempDir
    private static Path home;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() throws IOException {
        Path policies = Files.writeString(home.resolve("policies.yaml"),
                "policies: [" + section("Configuration from git").split("`", 3)[1] + "]");
        node = RunningGateway.start("--kadmos.policies.file=" + policies, "--kadmos.http.request-deadline=9s");
        Files.copy(Path.of("src/dist/bin/kadmos"), Files.createDirectory(home.resolve("bin")).resolve("kadmos"));
        Files.createSymbolicLink(Files.createDirectory(home.resolve("lib")).resolve("kadmos.jar"),
                ProcessNode.jar().toAbsolutePath());
        Files.writeString(home.resolve("bin/systemctl"), "#!/bin/sh\necho \"$* $(cat etc/app.yaml)\" >> reloads\n");
        List.of("kadmos", "systemctl").forEach(name -> home.resolve("bin/" + name).toFile().setExecutable(true));
    }

    /** The locale is that of a cron job, in which Java cannot decode the name of a file. */
    @Test
    void aCommitIsPublishedReloadedAndUndone() throws Exception {
        String publish = recipe("Configuration from git");
        assertThat(start("""
                mkdir -p config/.git
                echo one > config/app.yaml
                echo other > "config/$(printf '\\303\\274').yaml"
                echo ref > config/.git/HEAD
                """ + publish).succeed()).contains("added app.yaml", "added ü.yaml").doesNotContain("HEAD");
        Instant beforeMistake = Instant.now();

        try (Script service = start(recipe("A service that reloads").replace("/etc/shop", "etc"))) {
            awaitReloads(service, "one");
            start("echo two > config/app.yaml; find config -name '*.yaml' ! -name app.yaml -delete\n" + publish)
                    .succeed();
            awaitReloads(service, "one", "two");
            assertThat(
                    start("echo y | {\n" + recipe("Undoing a mistake").replace("15m", beforeMistake.toString()) + "}")
                            .succeed())
                    .contains("REPLACED", "Reverted 2 keys");
            awaitReloads(service, "one", "two", "one");
        }
        assertThat(start("cat etc/*").succeed()).isEqualTo("one\nother\n");
    }

    private void awaitReloads(Script service, String... states) throws IOException {
        Path reloads = directory.resolve("reloads");
        await().atMost(TIMEOUT).until(() -> !service.process().isAlive()
                || (Files.exists(reloads) && Files.readAllLines(reloads).size() >= states.length));
        assertThat(Files.readAllLines(reloads)).as(service.output())
                .isEqualTo(List.of(states).stream().map(state -> "reload shop " + state).toList());
    }

    @Test
    void aProgramGetsItsVariablesOrDoesNotStart() throws Exception {
        Files.writeString(directory.resolve("with-env"), recipe("Environment variables from a prefix"));
        assertThat(start("bash with-env echo started || echo \"exit code $?\"").succeed()).contains("exit code 3")
                .doesNotContain("started");
        node.put("/kv/shop/env/PORT", "80\n");
        node.put("/kv/shop/env/GREETING", "a 'b' $(c)\n*");

        assertThat(
                start("mkdir tmp; TMPDIR=tmp bash with-env printenv PORT GREETING 2> /dev/null; rmdir tmp").succeed())
                .isEqualTo("80\na 'b' $(c)\n*\n");
    }

    private static String section(String heading) throws IOException {
        return Files.readString(Path.of("docs/recipes.md")).split("\n## " + heading + "\n", 2)[1].split("\n## ", 2)[0];
    }

    private static String recipe(String heading) throws IOException {
        return ManualPage.blocks(section(heading), "bash").getFirst();
    }

    private Script start(String script) throws IOException {
        Map<String, String> environment = new HashMap<>(JavaCommand.launcherEnvironment());
        environment.put("PATH", home.resolve("bin") + ":" + System.getenv("PATH"));
        environment.put("KADMOS_URL", "http://127.0.0.1:" + node.port("local.server.port"));
        environment.put("LC_ALL", "C");
        return Script.start(directory, environment, script);
    }
}
