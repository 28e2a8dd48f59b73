package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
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
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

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

        for (String name : List.of("DB/PASSWORD", ".hidden", "A=B", "PATH%2B", "NUL", "GROUPS")) {
            node.put("/kv/shop/env/" + name, name.equals("NUL") ? "a\0b" : "1");
            assertThat(start("bash with-env echo started || echo \"exit code $?\"").succeed())
                    .contains("cannot be a variable", "exit code 1").doesNotContain("started");
            node.send("DELETE", "/kv/shop/env/" + name, "");
        }
    }

    /** A script stands in for systemd. The release has a link, a program, and more than a transaction takes. */
    @Test
    void aBrokenReleaseLeavesNginxAloneAndARevertRollsBack() throws Exception {
        List<String> blocks = ManualPage.blocks(section("A release that is checked before it goes live"), "bash");
        String root = directory.toString();
        Files.writeString(Files.createDirectory(directory.resolve("bin")).resolve("activate-shop"),
                blocks.get(1).replace("/srv/shop", root));
        Files.writeString(directory.resolve("bin/systemctl"), """
                #!/bin/sh
                exec 9>&-
                if [ -s nginx.pid ]; then kill -HUP "$(cat nginx.pid)"; else nginx -c "$PWD/current/nginx.conf"; fi
                """);
        start("""
                chmod +x bin/*
                git init -q source
                cd source
                echo "pid $OLDPWD/nginx.pid; error_log stderr; events {}
                  http { access_log off; server { listen unix:$OLDPWD/socket; include live.conf; } }" > nginx.conf
                ln -s version.conf live.conf
                install /dev/null tool
                head -c 2000000 /dev/urandom > large
                """).succeed();
        try (Script follower = start("PATH=$PWD/bin:$PATH:/usr/sbin\n" + blocks.get(2).replace("/srv/shop", root))) {
            Instant atThree = Instant.now();
            for (String version : List.of("1", "2", "3", "4")) {
                atThree = Instant.now();
                release(blocks.getFirst(), "return 200 v" + version + ";");
                awaitResponse("v" + version);
            }
            start("[ -x current/tool ] && [ -L current/live.conf ]").succeed();
            await().atMost(TIMEOUT).until(() -> start("ls releases").succeed().lines().count() == 3);

            release(blocks.getFirst(), "broken;");
            await().atMost(TIMEOUT).until(() -> follower.output().contains("again in 2 s"));
            assertThat(start("cat current/live.conf; curl -sS --unix-socket socket http://shop").succeed())
                    .isEqualTo("return 200 v4;\nv4");

            start("kadmos revert --prefix shop/release/ --yes --to " + atThree).succeed();
            awaitResponse("v3");
        } finally {
            start("[ ! -s nginx.pid ] || kill $(cat nginx.pid); while [ -s nginx.pid ]; do sleep 0.1; done").succeed();
        }
    }

    private void release(String publish, String directive) throws Exception {
        start("cd source; echo '" + directive + "' > version.conf; git add . ':!*.gz'\n"
                + "git -c user.name=test -c user.email=test@example.com commit -qm release\n" + publish).succeed();
    }

    private void awaitResponse(String body) {
        await().atMost(TIMEOUT).untilAsserted(
                () -> assertThat(start("curl -sS --unix-socket socket http://shop || true").succeed()).isEqualTo(body));
    }

    /** Runs the commands of the containers in their order, with a directory for each volume. */
    @Test
    void aPodStartsWithItsFilesAndReloadsThem() throws Exception {
        List<String> containers = new ArrayList<>();
        String manifest = ManualPage.blocks(section("A pod that follows a prefix"), "yaml").getFirst()
                .replaceAll("/(etc|run)/", directory + "/$1-").replace("shop/config/", "shop/pod/")
                .replace("kadmos:8080", "127.0.0.1:" + node.port("local.server.port"));
        for (JsonNode container : JsonMapper.shared().valueToTree(new Yaml().load(manifest))
                .at("/spec/initContainers")) {
            StringBuilder line = new StringBuilder("exec env -u KADMOS_URL");
            container.path("env").forEach(
                    each -> line.append(" " + each.path("name").asString() + "=" + each.path("value").asString()));
            container.path("command").forEach(word -> line.append(" '" + word.asString() + "'"));
            containers.add(line.toString());
        }
        node.put("/kv/shop/pod/app.yaml", "one\n");
        start("mkdir etc-shop run-shop run-kadmos; echo a-token > run-kadmos/token; " + containers.getFirst())
                .succeed();
        try (Script sidecar = start(containers.getLast()); Script application = start("""
                exec env --default-signal=HUP bash -eu <<'END' # bash cannot trap a signal that nohup ignores
                cat etc-shop/app.yaml
                trap 'echo "reloaded $(cat etc-shop/app.yaml)"' HUP
                echo $$ > run-shop/pid
                while true; do sleep 0.1; done
                END
                """)) {
            await().atMost(TIMEOUT).until(() -> application.output().contains("reloaded one"));
            node.put("/kv/shop/pod/app.yaml", "two\n");
            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(application.output()).as(sidecar.output())
                    .isEqualTo("one\nreloaded one\nreloaded two\n"));
        }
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
