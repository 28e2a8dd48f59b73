package io.kadmos.suite.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

import io.kadmos.http.RunningGateway;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ReleasedFiles;
import io.kadmos.testing.Tool;

/** Operates the chart with Helm 3 and 4 on a real Kubernetes control plane, as its README describes. */
@Order(2)
@Tag("long")
@SuppressWarnings("NullAway.Init")
final class ControlPlaneIT {

    private static final String CHART = "charts/kadmos";
    private static final Path RELEASED = Path.of("src/test/resources/chart/packages");
    /** For releases that have no node processes. */
    private static final String UNCHECKED = CHART + " --set=safeStop.checkBeforeUpgrade=false";
    private static final String WEB_HASH = "ab".repeat(32);
    private static final String WEB_TOKEN = "--set-json=auth.tokens=[{\"name\":\"web\",\"sha256\":\"" + WEB_HASH
            + "\",\"rules\":[{\"prefix\":\"web/\",\"allow\":[\"read\"]}]}]";

    private static final List<AutoCloseable> STARTED = new ArrayList<>();
    private static ControlPlane plane;
    private static KubeletDouble kubelet;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        List.of("helm3", "helm4", "kubectl", "rclone").forEach(Tool::named);
        plane = new ControlPlane(directory.resolve("plane"));
        STARTED.add(plane);
        plane.start();
        kubelet = new KubeletDouble(plane, directory.resolve("kubelet"));
        STARTED.add(kubelet);
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable each : STARTED.reversed()) {
            each.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"helm3", "helm4"})
    void secretsSurviveUpgradeRollbackAndReinstallation(String helm) throws Exception {
        HelmRelease release = HelmRelease.create(plane, kubelet, helm);
        release.helm("install", UNCHECKED + " --set=backup.enabled=true");
        Map<String, String> token = release.secret("kadmos-admin-token");
        assertThat(release.secret("kadmos-peer")).containsOnlyKeys("main.key", "primary");
        assertThat(release.kubectl("get", "roles,serviceaccounts,secrets,jobs")).doesNotContain("hook");
        assertThat(release.kubectl("get", "pods", "--as=system:serviceaccount:" + release.namespace() + ":kadmos"))
                .as("nodes may list their pods").contains("kadmos-2");

        Map<String, String> rotated = rotate(release);
        release.helm("upgrade", CHART + " --reuse-values " + WEB_TOKEN);
        assertThat(tokensFile(release)).contains(WEB_HASH);
        release.helm("rollback", "1");
        assertThat(tokensFile(release)).doesNotContain(WEB_HASH);
        expectSecrets(release, rotated, token);

        List<String> claims = release.uids("persistentvolumeclaims");
        release.helm("uninstall", "");
        release.until("no pods", () -> release.uids("pods").isEmpty());
        release.helm("install", UNCHECKED + " --set=backup.enabled=true");
        expectSecrets(release, rotated, token);
        assertThat(release.uids("persistentvolumeclaims")).hasSize(4).isEqualTo(claims);
    }

    @Test
    void aServiceAccountUsesThePrefixThatTheValuesGrant(@TempDir Path directory) throws Exception {
        HelmRelease release = HelmRelease.create(plane, kubelet, "helm4");
        release.helm("install", UNCHECKED + " --set-json=auth.serviceAccounts=[{\"name\":\"api\",\"rules\":"
                + "[{\"prefix\":\"carts/\",\"allow\":[\"write\"]}]}]");
        release.kubectl("create", "serviceaccount", "api");
        Files.writeString(directory.resolve("token"), release.kubectl("create", "token", "kadmos"));
        Files.copy(plane.certificate(), directory.resolve("ca.crt"));
        Path file = Files.writeString(directory.resolve("tokens.yaml"), tokensFile(release));
        try (RunningGateway node = RunningGateway.start("--kadmos.http.auth.mode=token",
                "--kadmos.http.auth.tokens-file=" + file, "--kadmos.kubernetes.service-account-dir=" + directory,
                "--kadmos.kubernetes.api-server=https://127.0.0.1:" + plane.port())) {
            String audience = "--audience=kadmos." + release.namespace();
            String bearer = "Authorization: Bearer ";
            String token = bearer + release.kubectl("create", "token", "api", audience).strip();
            release.until("a write", () -> node.put("/kv/carts/1", "x", token).statusCode() < 300);
            assertThat(node.put("/kv/other", "x", token).statusCode()).isEqualTo(403);
            assertThat(node.put("/kv/carts/1", "x",
                    bearer + release.kubectl("create", "token", "kadmos", audience).strip()).statusCode())
                    .isEqualTo(403);
            assertThat(node.put("/kv/carts/1", "x", bearer + release.kubectl("create", "token", "api").strip()).body())
                    .contains("\"check\":\"audience\"");
        }
    }

    /** {@code --reuse-values} carries the values of the first chart through every later upgrade. */
    @Test
    void theFirstChartUpgradesAndKeepsItsSecrets() throws Exception {
        HelmRelease release = HelmRelease.create(plane, kubelet, "helm3");
        release.helm("install", RELEASED.resolve("kadmos-0.1.0.tgz") + " " + WEB_TOKEN);
        Map<String, String> keyring = release.secret("kadmos-peer");
        Map<String, String> token = release.secret("kadmos-admin-token");

        release.helm("upgrade", CHART + " --reuse-values");
        expectSecrets(release, keyring, token);
        assertThat(tokensFile(release)).contains(WEB_HASH);
    }

    @ParameterizedTest
    @ValueSource(strings = {"helm3", "helm4"})
    void thePreviousChartUpgradesAndRollsBackWithItsSecrets(String helm) throws Exception {
        HelmRelease release = HelmRelease.create(plane, kubelet, helm);
        // The check before an upgrade contacts the nodes, which this test does not start.
        String old = ReleasedFiles.oldestFirst(RELEASED).getLast() + " --set=safeStop.checkBeforeUpgrade=false";
        release.helm("install", old + " " + WEB_TOKEN);
        Map<String, String> keyring = release.secret("kadmos-peer");
        Map<String, String> token = release.secret("kadmos-admin-token");
        JsonNode pods = release.statefulSet().at("/spec/template");

        release.helm("upgrade", CHART + " --reuse-values");
        expectSecrets(release, keyring, token);
        assertThat(tokensFile(release)).contains(WEB_HASH);
        release.helm("rollback", "1");
        assertThat(release.statefulSet().at("/spec/template")).isEqualTo(pods);
        expectSecrets(release, keyring, token);

        release.helm("upgrade", UNCHECKED);
        Map<String, String> rotated = rotate(release);
        release.helm("rollback", "2");
        expectSecrets(release, rotated, token);
        release.helm("upgrade", old);
        expectSecrets(release, rotated, token);
    }

    @Test
    void anUpgradeOfAReleasedChartIsRefusedWhileAPodIsDown() throws Exception {
        HelmRelease release = HelmRelease.create(plane, kubelet, "helm4");
        release.helm("install", RELEASED.resolve("kadmos-0.1.0.tgz").toString());
        kubelet.fail(release.namespace(), "kadmos-0");
        release.until("a pod is down", () -> release.statefulSet().at("/status/readyReplicas").asInt() == 2);

        assertThat(release.helmFails("upgrade", CHART + " --reuse-values"))
                .contains("only 2 of 3 pods", "safeStop.enabled=false");
        assertThat(release.statefulSet().at("/metadata/generation").asInt()).isOne();
        release.tryHelm("upgrade", CHART + " --reuse-values --set=safeStop.enabled=false").succeeded();
        assertThat(release.statefulSet().at("/metadata/generation").asInt()).isEqualTo(2);
    }

    /** With an existing tokens Secret, the check before each upgrade uses the readiness of the pods. */
    @ParameterizedTest
    @ValueSource(strings = {"helm3", "helm4"})
    void scalesWithoutRestartsAndUpgradesAfterwards(String helm) throws Exception {
        HelmRelease release = HelmRelease.create(plane, kubelet, helm);
        release.kubectl("create", "secret", "generic", "ours", "--from-literal=tokens.yaml=tokens: []");
        release.helm("install", CHART + " --set=auth.existingSecret=ours,peer.encryption.existingSecret=ours");
        List<String> first = release.uids("pods");
        String reuse = CHART + " --reuse-values ";

        release.helm("upgrade", reuse + "--set=replicaCount=5");
        assertThat(release.uids("pods")).hasSize(5).containsAll(first);
        release.helm("upgrade", reuse + "--set=image.tag=next");
        assertThat(release.uids("pods")).hasSize(5).doesNotContainAnyElementsOf(first);
        release.helm("upgrade", reuse + "--set=replicaCount=0");
        release.helm("upgrade", reuse + "--set=replicaCount=3");

        release.kubectl("scale", "statefulset/kadmos", "--replicas=4");
        release.awaitRollout();
        release.helm("upgrade", reuse + "--set=replicaCount=5" + (helm.equals("helm4") ? " --force-conflicts" : ""));
        release.helm("upgrade", reuse + "--set=replicaCount=3");
        assertThat(release.uids("pods")).hasSize(3);
    }

    @Test
    void secretsMoveBetweenTheJobAndTheManifest() throws Exception {
        HelmRelease release = HelmRelease.create(plane, kubelet, "helm4");
        release.helm("install", CHART);
        Map<String, String> rotated = rotate(release);
        release.kubectl("delete", "secret", "kadmos-admin-token");
        release.helm("upgrade", CHART);
        Map<String, String> token = release.secret("kadmos-admin-token");
        expectSecrets(release, rotated, token);

        release.helm("upgrade", UNCHECKED + " --set=rbac.create=false");
        expectSecrets(release, rotated, token);
        release.helm("upgrade", UNCHECKED);
        expectSecrets(release, rotated, token);
    }

    @Test
    void aTokensFileOfTheUserIsNotOverwritten() throws Exception {
        HelmRelease release = HelmRelease.create(plane, kubelet, "helm4");
        release.kubectl("create", "secret", "generic", "kadmos-tokens", "--from-literal=tokens.yaml=mine");
        assertThat(release.helmFails("install", CHART)).contains("set auth.existingSecret=kadmos-tokens");
        assertThat(tokensFile(release)).isEqualTo("mine");
    }

    /** The Jobs reach three node processes, which use the release's Secrets, settings and client certificates. */
    @Test
    void theProductionExampleBacksUpRestoresAndRefusesAnUnsafeUpgrade(@TempDir Path directory) throws Exception {
        HelmRelease release = HelmRelease.create(plane, kubelet, "helm4");
        defineKinds("cert-manager.io/Certificate", "monitoring.coreos.com/PodMonitor",
                "monitoring.coreos.com/PrometheusRule");
        ControlPlane.selfSign(directory.resolve("tls.crt"), directory.resolve("tls.key"), "DNS:localhost");
        release.kubectl("create", "secret", "generic", "kadmos-tls", "--from-file=" + directory,
                "--from-file=ca.crt=" + directory.resolve("tls.crt"));
        release.kubectl("create", "secret", "generic", "kadmos-rclone", "--from-literal=RCLONE_CONFIG_STORE_TYPE=alias",
                "--from-literal=RCLONE_CONFIG_STORE_REMOTE=" + directory);
        release.helm("install", CHART + " --values=" + CHART + "/examples/production.yaml --set=tls.clientAuth=need"
                + " --set=backup.keep=1 --wait");

        try (ProcessCluster cluster = new ProcessCluster(directory, List.of("a", "b", "c"))) {
            cluster.form(settings(release, directory));
            String port = cluster.node("a").address().replace("127.0.0.1:", "");
            kubelet.route(release.namespace(), port);
            assertThat(cluster.node("a").output()).as("the config value applies").contains("\"ecs\"");
            Client client = new Client(directory, port);
            backsUpAndRestores(release, client, directory);

            release.until("a healthy cluster", () -> client.run("admin", "status").status() == 0);
            release.helm("upgrade", CHART + " --reuse-values");
            assertThat(kubelet.log(release.namespace(), "kadmos-is-healthy")).contains("is healthy")
                    .doesNotContain("not compared");
            cluster.node("c").kill();
            release.until("an unhealthy cluster", () -> client.run("admin", "status").output().contains("c does not"));
            String upgrade = CHART + " --reuse-values --set=image.tag=fix";
            assertThat(release.helmFails("upgrade", upgrade)).contains("kadmos-is-healthy");
            assertThat(kubelet.log(release.namespace(), "kadmos-is-healthy")).contains("c does not respond");
            assertThat(release.statefulSet().toString()).doesNotContain("kadmos:fix");
            release.helm("upgrade", upgrade + " --set=safeStop.enabled=false");
            assertThat(release.statefulSet().toString()).contains("kadmos:fix");
            assertThat(release.helmFails("rollback", "3")).contains("kadmos-rollback");
            assertThat(kubelet.log(release.namespace(), "kadmos-rollback")).contains("never deployed");
            release.helm("rollback", "2");
            replacesARevokedAdminToken(release, client, directory);
        }
    }

    /** The steps of the README, while one node is down. */
    private static void replacesARevokedAdminToken(HelmRelease release, Client client, Path directory)
            throws Exception {
        Files.writeString(Files.createDirectory(directory.resolve("second-token")).resolve("token"),
                client.run("admin", "token", "add", "second", "--allow=admin").succeeded().lines().toList().getLast());
        Files.copy(directory.resolve("admin-token/token"),
                Files.createDirectory(directory.resolve("old-token")).resolve("token"));
        client.run("second", "token", "revoke", "admin").succeeded();
        assertThat(client.run("old", "get", "colour").output()).contains("the token is revoked");

        release.kubectl("delete", "secret", "kadmos-admin-token");
        release.helm("upgrade", CHART + " --reuse-values");
        var _ = settings(release, directory); // as the kubelet updates the mounted Secrets

        release.until("the new token works", () -> client.run("admin", "get", "colour").status() == 0);
        assertThat(client.run("old", "get", "colour").output()).contains("the token is revoked");
    }

    private static void backsUpAndRestores(HelmRelease release, Client client, Path directory) throws Exception {
        assertThat(client.run("backup", "get", "colour").status()).isOne();
        List<String> restore = HelmRelease.stepsOf("Restoring a backup");
        for (String colour : List.of("blue", "red")) {
            client.run("admin", "put", "colour", colour).succeeded();
            runJobs(release, directory, HelmRelease.stepsOf("Backups").getLast());
            String[] kept = names(kubelet.claim(release.namespace(), "kadmos-backup"));
            assertThat(kept).hasSize(1).isSubsetOf(names(directory.resolve("kadmos-backups")));

            client.run("admin", "delete", "colour").succeeded();
            runJobs(release, directory, restore.get(0));
            assertThat(kubelet.log(release.namespace(), "kadmos-restore")).contains(kept);
            runJobs(release, directory, restore.get(1).replaceFirst("FILE=\\S+", "FILE=" + kept[0]) + restore.get(2));
            assertThat(kubelet.log(release.namespace(), "kadmos-restore")).contains("Restored 1 key",
                    "the backup has no stored tokens");
            assertThat(client.run("admin", "get", "colour").output()).isEqualTo(colour);
        }
        assertThat(names(directory.resolve("kadmos-backups"))).hasSize(2);
    }

    /** Runs commands of the README, but does not wait a day for a Job. */
    private static void runJobs(HelmRelease release, Path directory, String commands) throws Exception {
        plane.runScript(release.program(), release.namespace(),
                "cd '" + directory + "'\n" + commands.replace("--timeout=24h", "--timeout=10m")).succeeded();
        assertThat(kubelet.logOfFailedPod(release.namespace())).isEmpty();
    }

    /** The command line, with the files that {@link #settings} has written. */
    private record Client(Path directory, String port) {

        Tool.Result run(String token, String... arguments) throws IOException, InterruptedException {
            return kubelet.client().run(Stream.concat(Stream.of(arguments), Stream.of("--url=https://localhost:" + port,
                    "--token-file=" + directory.resolve(token + "-token").resolve("token"),
                    "--ca-file=" + directory.resolve("tls.crt"), "--cert-file=" + directory.resolve("tls.crt"),
                    "--key-file=" + directory.resolve("tls.key"))).toArray(String[]::new));
        }
    }

    /** Writes the release's Secrets to files, and returns its pods' arguments and their settings for security. */
    private static String[] settings(HelmRelease release, Path directory) throws Exception {
        for (String name : List.of("peer", "tokens", "tls", "admin-token", "backup-token")) {
            for (var entry : release.secret("kadmos-" + name).entrySet()) {
                Files.writeString(Files.createDirectories(directory.resolve(name)).resolve(entry.getKey()),
                        entry.getValue());
            }
        }
        JsonNode node = release.statefulSet().at("/spec/template/spec/containers/0");
        return Stream.concat(node.path("args").valueStream().map(JsonNode::asString), node.path("env").valueStream()
                .filter(each -> each.path("name").asString().matches(".*(_SSL_|_AUTH_|_KEYRING).*"))
                .map(each -> "--" + each.path("name").asString().toLowerCase(Locale.ROOT).replace('_', '.') + "="
                        + each.path("value").asString().replace("/etc/kadmos", directory.toString())))
                .toArray(String[]::new);
    }

    /** Defines kinds that accept any content, in place of those of their operators. */
    private static void defineKinds(String... groupsAndKinds) throws Exception {
        for (String each : groupsAndKinds) {
            String[] parts = each.split("/", 2);
            String plural = parts[1].toLowerCase(Locale.ROOT) + "s";
            plane.require("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
                    ControlPlane.JSON.readTree("""
                            {"metadata": {"name": "%1$s.%2$s"}, "spec": {"group": "%2$s", "scope": "Namespaced",
                             "names": {"plural": "%1$s", "kind": "%3$s"},
                             "versions": [{"name": "v1", "served": true, "storage": true, "schema": {"openAPIV3Schema":
                               {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}
                            """.formatted(plural, parts[0], parts[1])));
        }
        plane.run("kubectl", "default",
                List.of("wait", "--for=condition=Established", "--timeout=3m", "customresourcedefinitions", "--all"))
                .succeeded();
    }

    private static String[] names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName())).toArray(String[]::new);
        }
    }

    /** Abandons one rotation of the secret, completes two with the commands of the README, and returns the keyring. */
    private static Map<String, String> rotate(HelmRelease release) throws Exception {
        List<String> steps = HelmRelease.stepsOf("Rotating the cluster secret");
        plane.runScript(release.program(), release.namespace(), steps.get(0) + steps.get(1)).succeeded();
        String commands = steps.stream()
                .map(step -> step + "kubectl get secret kadmos-peer -o jsonpath='{.data}'; echo\n")
                .collect(Collectors.joining());
        for (int rotation = 0; rotation < 2; rotation++) {
            Map<String, String> before = release.secret("kadmos-peer");
            String old = Base64.getEncoder().encodeToString(
                    before.getOrDefault(before.get("primary") + ".key", "").getBytes(StandardCharsets.UTF_8));
            assertThat(plane.runScript(release.program(), release.namespace(), commands).succeeded().lines()
                    .filter(line -> line.startsWith("{")).map(keyring -> keyring.contains(old)))
                    .as("whether the old key exists after each step").containsExactly(true, true, false);
        }
        Map<String, String> keyring = release.secret("kadmos-peer");
        assertThat(keyring).containsOnlyKeys("primary", keyring.get("primary") + ".key");
        return keyring;
    }

    private static void expectSecrets(HelmRelease release, Map<String, String> keyring, Map<String, String> token)
            throws Exception {
        assertThat(release.secret("kadmos-peer")).isEqualTo(keyring);
        assertThat(release.secret("kadmos-admin-token")).containsOnlyKeys("token").isEqualTo(token);
        String text = token.getOrDefault("token", "");
        assertThat(tokensFile(release)).doesNotContain(text).contains(HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8))));
    }

    private static String tokensFile(HelmRelease release) throws IOException, InterruptedException {
        return release.secret("kadmos-tokens").getOrDefault("tokens.yaml", "");
    }
}
