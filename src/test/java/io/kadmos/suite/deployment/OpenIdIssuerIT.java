package io.kadmos.suite.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

import io.kadmos.format.Json;
import io.kadmos.testing.FreePorts;
import io.kadmos.testing.JavaCommand;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;
import io.kadmos.testing.Tool;

/** Runs a CI job against three nodes, with the tokens of the npm package oidc-provider. */
@Tag("long")
@SuppressWarnings("NullAway.Init")
final class OpenIdIssuerIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @TempDir
    private Path directory;
    private final int port = FreePorts.draw();
    private final List<Process> started = new ArrayList<>();

    @BeforeEach
    void install() throws Exception {
        List.of("tofu", "node", "npm", "curl").forEach(Tool::named);
        FileSystemUtils.copyRecursively(Path.of("src/test/issuer"), directory);
        run("npm install --ignore-scripts --no-audit --no-fund --no-update-notifier");
        ControlPlane.selfSign(directory.resolve("ca.crt"), directory.resolve("tls.key"), "IP:127.0.0.1");
        Files.writeString(directory.resolve("tokens.yaml"), """
                issuers: [{name: ci, url: "https://127.0.0.1:%d", audience: kadmos, ca-file: ca.crt}]
                identities:
                  - {name: deploy, issuer: ci, claims: {sub: deploy-job}, session: 1h,
                     rules: [{prefix: tofu/, allow: [read, write]}]}
                """.formatted(port));
    }

    @AfterEach
    void stop() {
        for (Process process : started) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    @Test
    void anApplyOutlastsTheTokenAndTheIssuer() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, List.of("a", "b", "c"),
                "--kadmos.http.auth.mode=token", "--kadmos.http.auth.tokens-file=" + directory.resolve("tokens.yaml"),
                "--kadmos.audit.level=writes", "--kadmos.http.request-deadline=20s")) {
            cluster.form(); // while the issuer is down
            ProcessNode first = cluster.node("a");
            first.awaitOutput("cannot fetch the signing keys of the issuer ci");
            Process issuer = startIssuer();
            await().atMost(TIMEOUT).until(() -> status(first, newToken()) == 200);
            String token = newToken();
            run("KADMOS_TOKEN=" + token + " " + kadmos("login", first) + " > session");
            issuer.destroyForcibly().waitFor();

            Process apply = startApply(cluster.node("b"), cluster.node("c"));
            await().atMost(TIMEOUT).pollInterval(Duration.ofSeconds(1)).until(() -> status(first, token) == 401);
            Files.createFile(directory.resolve("expired"));
            assertThat(output(apply)).contains("1 added");
            assertThat(run("! KADMOS_TOKEN=" + token + " " + kadmos("whoami", first))).contains("the token expired at");
            assertThat(run(kadmos("whoami --token-file session", first))).contains("Subject:    deploy-job",
                    "read, write for the prefix tofu/");
            cluster.node("c").awaitOutput("\"operation\":\"UNLOCK\",\"key\":\"tofu/lock\",\"status\":200");
            assertThat(cluster.node("b").output()).doesNotContain("eyJ")
                    .containsPattern("(?m)^\\{\"log\":\"audit\".*\"deploy-job\".*\"tofu/state\".*\"applied\".*}$");

            startIssuer(); // with another signing key
            await().atMost(TIMEOUT).until(() -> status(first, newToken()) == 200);
        }
    }

    private Process startApply(ProcessNode state, ProcessNode lock) throws IOException {
        Files.writeString(directory.resolve("main.tf"), """
                terraform {
                  backend "http" {
                    address        = "http://%s/kv/tofu/state"
                    lock_address   = "http://%s/kv/tofu/lock"
                    unlock_address = "http://%<s/kv/tofu/lock"
                    username       = "ci"
                  }
                }
                resource "terraform_data" "slow" {
                  provisioner "local-exec" { command = "until [ -e expired ]; do sleep 1; done" }
                }
                """.formatted(state.address(), lock.address()));
        return start("export CHECKPOINT_DISABLE=1 TF_HTTP_PASSWORD=$(cat session);"
                + " tofu init -input=false && tofu apply -auto-approve -no-color");
    }

    private Process startIssuer() throws IOException {
        return start("exec node issuer.mjs " + port + " ca.crt tls.key");
    }

    private String newToken() throws Exception {
        return Json.parse(run("curl -fs --noproxy '*' --retry 120 --retry-delay 1 --retry-connrefused --cacert ca.crt"
                + " -u deploy-job:secret -d grant_type=client_credentials https://127.0.0.1:" + port + "/token"))
                .orElseThrow().text("access_token");
    }

    private static int status(ProcessNode node, String token) throws Exception {
        return node.send(node.request("/auth/whoami").header("Authorization", "Bearer " + token));
    }

    private static String kadmos(String command, ProcessNode node) {
        return JavaCommand.kadmos().quoted() + " " + command + " --url http://" + node.address();
    }

    private String run(String script) throws Exception {
        return output(start(script));
    }

    private Process start(String script) throws IOException {
        started.add(new ProcessBuilder("bash", "-c", script).directory(directory.toFile()).redirectErrorStream(true)
                .start());
        return started.getLast();
    }

    private static String output(Process process) throws Exception {
        assertThat(process.waitFor(TIMEOUT)).isTrue();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.exitValue()).as(output).isZero();
        return output;
    }
}
