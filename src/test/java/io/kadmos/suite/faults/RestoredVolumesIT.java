package io.kadmos.suite.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

import io.kadmos.cli.Invocation;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;

/** Nodes start from older copies of their volumes. */
@Tag("long")
final class RestoredVolumesIT {

    private static final String ROLLED_BACK = "\"reason\":\"rolled-back\"";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** Several times as long as a node takes to report its writes to the others. */
    private static final Duration REPORTS = Duration.ofSeconds(8);

    @TempDir
    private Path directory;

    @Test
    void oneCopyWritesNothingAndTwoLeadToARecovery() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, List.of("alice", "bob", "carol"),
                ProcessCluster.LONG_DEADLINE).withFewSlots()) {
            cluster.form();
            ProcessNode alice = cluster.node("alice");
            ProcessNode bob = cluster.node("bob");
            ProcessNode carol = cluster.node("carol");
            takeSnapshot(bob);
            takeSnapshot(carol);
            for (int i = 0; i < 100; i++) {
                assertThat(alice.put("key", "production")).isIn(201, 204);
            }
            Thread.sleep(REPORTS);

            restoreSnapshot(carol);
            assertWritesNothing(carol);
            assertThat(alice.get("key").body()).isEqualTo("production");

            restoreSnapshot(bob);
            bob.await(ROLLED_BACK);
            for (ProcessNode node : cluster.nodes()) {
                assertThat(node.post("/cluster/recover", "").body()).contains("recovery-refused",
                        "recovery.md#restoring-volume-snapshots");
            }
            bob.kill();
            carol.kill();
            cluster.awaitState("bob", "suspect");
            cluster.awaitState("carol", "suspect");
            Invocation.of(Map.of("KADMOS_URL", "http://" + alice.address()), "recover", "--yes").succeeded();
            assertThat(alice.get("key").body()).isEqualTo("production");
        }
    }

    /** Begins as soon as the port is open, which may be before the node knows of the rollback. */
    private static void assertWritesNothing(ProcessNode copy) throws Exception {
        assertThat(await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(5)).ignoreExceptions()
                .until(() -> copy.put("key", "staging"), _ -> true)).isEqualTo(503);
        copy.await(ROLLED_BACK);
        assertThat(List.of(copy.post("/kv/key?append", "staging"), copy.post("/kv/lock?lock", "staging"),
                copy.post("/txn", "{\"then\":[{\"delete\":\"key\"}]}")))
                .allSatisfy(response -> assertThat(response.body()).contains("503", "\"retryable\":true"));
        assertThat(copy.put("key", "x".repeat((1 << 20) + 1))).isEqualTo(503);
        assertThat(copy.send(copy.request("/cluster/policies")
                .PUT(HttpRequest.BodyPublishers.ofString("policies: [{prefix: staging/}]")))).isEqualTo(503);
    }

    private void takeSnapshot(ProcessNode node) throws Exception {
        node.pause();
        FileSystemUtils.copyRecursively(node.data(), directory.resolve("snapshot-of-" + node.name()));
        node.resume();
    }

    private void restoreSnapshot(ProcessNode node) throws Exception {
        node.kill();
        node.wipe();
        FileSystemUtils.copyRecursively(directory.resolve("snapshot-of-" + node.name()), node.data());
        node.start();
    }
}
