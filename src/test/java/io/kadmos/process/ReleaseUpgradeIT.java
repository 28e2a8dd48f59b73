package io.kadmos.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.dht.register.transaction.HaltAtCommit;
import io.kadmos.http.RunningGateway;
import io.kadmos.simulation.mutants.MutantLoader;
import io.kadmos.testing.JavaCommand;
import io.kadmos.testing.PreviousRelease;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;
import io.kadmos.testing.load.Phase;

/** Upgrades a cluster from the real jar of the last release and rolls it back, one node at a time and under load. */
@Tag("long")
@Order(1)
final class ReleaseUpgradeIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final List<String> NAMES = ReleasedCluster.NAMES;
    /** Values above 1 MiB are stored in chunks, which the load does not cover. */
    private static final int LARGE_BYTES = 1_500_000;
    private static final String POLICIES = "policies: [{prefix: once/, write-once: true}]";

    @TempDir
    private Path directory;

    @Test
    void historyStaysLinearizableThroughAnUpgradeAndARollback() throws Exception {
        Release previous = previousRelease();
        Release current = new Release(ProcessNode.jar(), JavaCommand.forNode());
        assertThat(previous.version()).isNotEqualTo(current.version());

        try (ProcessCluster cluster = new ProcessCluster(directory, NAMES)) {
            for (String name : NAMES) {
                previous.start(cluster.addInitialMember(name, ProcessCluster.SECRET));
            }
            for (ProcessNode node : cluster.nodes()) {
                node.awaitReady();
            }
            try (Phase phase = new Phase("upgrade and rollback", cluster);
                    GuardedTransfers transfers = new GuardedTransfers(cluster);
                    PlainPutBursts bursts = new PlainPutBursts(cluster);
                    RetriedAdditions additions = new RetriedAdditions(cluster)) {
                Runnable awaitProgress = () -> {
                    awaitGuardedTransfers(cluster, transfers);
                    additions.awaitProgress();
                    bursts.awaitProgress();
                };
                additions.awaitProgress();
                roll(cluster, current, awaitProgress);
                String backup = export(cluster.nodes().getFirst());
                assertThat(backup).endsWith("\"consistent\":true}\n");
                await().atMost(TIMEOUT).until(() -> storePolicies(cluster.nodes().getFirst()).statusCode() == 200);
                roll(cluster, previous, awaitProgress);
                await("the import of a newer backup").atMost(TIMEOUT).ignoreException(HttpTimeoutException.class)
                        .until(() -> cluster.nodes().getFirst().post("/cluster/import?existing=replace", backup)
                                .statusCode() == 200);
                phase.end();
                System.out.println(phase);
            }
            String withPolicies = backupWithPolicies();
            assertThat(withPolicies).contains("\"access\"");
            await("the import of a backup with policies").atMost(TIMEOUT)
                    .until(() -> cluster.nodes().getFirst().post("/cluster/import", withPolicies).statusCode() == 200);
            restartALoneSurvivor(cluster, current);
        }
    }

    /** The cluster was bootstrapped with the first disk format, and has none of the later bootstrap flags. */
    @Test
    void aClusterOfTheFirstFormatUpgradesAndRollsBack() throws Exception {
        Release previous = previousRelease();
        Release current = new Release(ProcessNode.jar(), JavaCommand.forNode());
        try (ProcessCluster cluster = new ProcessCluster(directory, NAMES)) {
            ReleasedCluster.unpack(cluster);
            for (ProcessNode node : cluster.nodes()) {
                previous.start(node);
            }
            for (ProcessNode node : cluster.nodes()) {
                node.awaitReady();
            }
            ProcessNode first = cluster.nodes().getFirst();
            try (Phase phase = new Phase("upgrade and rollback of an old cluster", cluster);
                    RetriedAdditions additions = new RetriedAdditions(cluster)) {
                additions.awaitProgress();
                restart(cluster, first, current);
                await().atMost(TIMEOUT).until(() -> storePolicies(first).statusCode() == 200);
                try (GuardedTransfers transfers = new GuardedTransfers(cluster)) {
                    Runnable awaitProgress = () -> {
                        awaitGuardedTransfers(cluster, transfers);
                        additions.awaitProgress();
                    };
                    roll(cluster, current, awaitProgress);
                    roll(cluster, previous, awaitProgress);
                }
                phase.end();
            }
            await().atMost(TIMEOUT).until(() -> first.get("key/349").body().equals("second"));
            await().atMost(TIMEOUT).until(() -> first.put("once/a", "first") < 300);
            restartALoneSurvivor(cluster, current);
        }
    }

    @Test
    void thePreviousReleaseAbortsAnAbandonedGuardedTransaction(@TempDir Path classes) throws Exception {
        MutantLoader.write("io.kadmos.dht.register.transaction.TransactionRecords#store", HaltAtCommit.class, classes);
        Release previous = previousRelease();
        try (ProcessCluster cluster = new ProcessCluster(directory, List.of("alone"))) {
            ProcessNode node = cluster.addInitialMember("alone", ProcessCluster.SECRET);

            haltInAGuardedTransaction(node, classes);

            previous.start(node);
            node.awaitReady();

            assertThat(await().atMost(TIMEOUT).until(() -> node.get("job"), read -> read.statusCode() < 500).body())
                    .isEqualTo("old");
            await().atMost(TIMEOUT).until(() -> node.put("job", "later") == 204);
        }
    }

    /** The previous release obeys the policies that this version has stored, and this version reads its saved copy. */
    private static void restartALoneSurvivor(ProcessCluster cluster, Release current) throws Exception {
        ProcessNode survivor = cluster.nodes().getFirst();
        assertThat(await().atMost(TIMEOUT).until(() -> survivor.put("once/a", "second"), status -> status < 500))
                .isEqualTo(409);
        cluster.nodes().forEach(ProcessNode::kill);

        current.start(survivor);
        survivor.await("isolated");
        assertThat(survivor.cluster("/usage").toString()).contains("write-once");
        assertThat(survivor.put("once/a", "second")).isEqualTo(503);
    }

    private static HttpResponse<String> storePolicies(ProcessNode node) throws Exception {
        return node.send(node.request("/cluster/policies").timeout(TIMEOUT)
                .PUT(BodyPublishers.ofString(POLICIES)), BodyHandlers.ofString());
    }

    /** A full backup of a cluster that stores policies. */
    private static String backupWithPolicies() {
        try (RunningGateway node = RunningGateway.start()) {
            assertThat(node.put("/cluster/policies", POLICIES).statusCode()).isEqualTo(200);
            node.put("/kv/once/a", "first");
            return node.get("/cluster/export").body();
        }
    }

    private static void haltInAGuardedTransaction(ProcessNode node, Path classes) throws Exception {
        node.startWithClasses(classes, List.of());
        node.awaitReady();
        await().atMost(TIMEOUT).until(() -> node.put("job", "old") < 300);
        String lease = await().atMost(TIMEOUT).until(() -> node.send(
                node.request("/kv/leader?lease").method("LOCK", BodyPublishers.ofString("holder")),
                BodyHandlers.discarding()).headers().firstValue("Kadmos-Lease"), Optional::isPresent).orElseThrow();
        await().atMost(TIMEOUT).ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> !node.isRunning() || node.post(
                        "/txn",
                        "{'if':[{'key':'leader','lease':'%s'}],'then':[{'put':'job','text':'new'}]}".formatted(lease)
                                .replace('\'', '"'))
                        .statusCode() == 200);
        assertThat(node.isRunning()).isFalse();
    }

    /** Both versions have guards and snapshots, so every mix of them must. */
    private static void awaitGuardedTransfers(ProcessCluster cluster, GuardedTransfers transfers) {
        transfers.awaitProgress();
        assertThat(export(cluster.nodes().getFirst())).endsWith("{\"keys\":1,\"consistent\":true}\n");
    }

    private static String export(ProcessNode node) {
        return await().atMost(TIMEOUT).until(() -> node.send(
                node.request("/cluster/export?prefix=large&reportConsistency").timeout(TIMEOUT),
                BodyHandlers.ofString())
                .body(), Objects::nonNull);
    }

    private static Release previousRelease() throws Exception {
        return new Release(PreviousRelease.get().jar(), PreviousRelease.get().java());
    }

    /** Restarts each node with the release. While the second node is down, every quorum has both versions. */
    private static void roll(ProcessCluster cluster, Release release, Runnable afterEach) throws Exception {
        String large = release.version() + "x".repeat(LARGE_BYTES);
        ProcessNode first = cluster.nodes().getFirst();
        await().atMost(TIMEOUT).ignoreException(HttpTimeoutException.class)
                .until(() -> first.put("large", large) < 300);
        for (ProcessNode node : cluster.nodes()) {
            restart(cluster, node, release);
            afterEach.run();
        }
        await("the large value").atMost(TIMEOUT).ignoreException(HttpTimeoutException.class)
                .until(() -> first.get("large").body().equals(large));
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(first.cluster("/nodes").get("nodes").values())
                .map(node -> node.get("version").asString()).hasSameSizeAs(NAMES).containsOnly(release.version()));
    }

    private static void restart(ProcessCluster cluster, ProcessNode node, Release release) throws Exception {
        assertThat(node.terminate()).isEqualTo(143);
        ProcessNode other = cluster.running().getFirst();
        await("a write without " + node.name()).atMost(TIMEOUT).until(() -> other.put("small", "x") < 300);
        release.start(node);
        node.awaitReady();
        cluster.awaitState(node.name(), "active");
    }

    private record Release(Path jar, JavaCommand java) {

        String version() {
            return jar.getFileName().toString().replaceAll("^kadmos-|\\.jar$", "");
        }

        void start(ProcessNode node) throws IOException {
            node.startFrom(jar, java);
        }
    }
}
