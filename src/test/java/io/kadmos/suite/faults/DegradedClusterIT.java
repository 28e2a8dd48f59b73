package io.kadmos.suite.faults;

import static io.kadmos.testing.StoredAccess.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.cli.Invocation;
import io.kadmos.platform.rocksdb.TestVolume;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;
import io.kadmos.testing.StoredAccess;

/** Tests guarantees while faults persist. */
@Tag("long")
final class DegradedClusterIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int KEYS = 40;

    @TempDir
    private Path directory;

    @Test
    void olderKeysStayReadableAfterADrainWhileOneVolumeIsFullAndAnotherNodeIsStopped() throws Exception {
        String value = "v".repeat(2_000);
        try (TestVolume volume = TestVolume.inMemory(Files.createDirectories(directory.resolve("bob/data")), 400);
                ProcessCluster cluster = new ProcessCluster(directory, List.of("alice", "bob", "carol", "dave"),
                        ProcessCluster.LONG_DEADLINE).withFewSlots()) {
            cluster.form();
            ProcessNode alice = cluster.node("alice");
            for (int key = 0; key < KEYS; key++) {
                assertThat(alice.put("old-" + key, value)).isEqualTo(201);
            }
            cluster.node("dave").drain();
            cluster.node("dave").awaitDrained();
            cluster.node("dave").kill();
            cluster.awaitWhole();
            await().atMost(TIMEOUT).until(() -> Files.size(directory.resolve("bob/data/kadmos.ballast")) == 64 << 20);
            volume.fill();
            cluster.node("bob").awaitOutput("were freed for deletes and drains");
            cluster.node("carol").kill();
            await().atMost(TIMEOUT).until(() -> alice.send(alice.request("/kv/old-0").DELETE()) == 204);

            for (int key = 1; key < KEYS; key++) {
                assertThat(alice.get("old-" + key).body()).isEqualTo(value);
            }
            assertThat(alice.put("new", value)).isEqualTo(507);
            assertThat(alice.send(alice.request("/kv/old-1").DELETE())).isEqualTo(204);
        }
    }

    @Test
    void nodesWithEmptyDisksObeyTheTokensThatTheSurvivorKnows() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, List.of("alice", "bob", "carol"),
                StoredAccess.settings(directory)).withFewSlots()) {
            cluster.form();
            ProcessNode alice = cluster.node("alice");
            await().atMost(TIMEOUT).until(() -> send(alice, "admin", "PUT /kv/secret", "value") < 300);
            StoredAccess.store(alice);
            List<ProcessNode> emptied = cluster.nodes().subList(1, 3);
            emptied.forEach(ProcessNode::kill);
            for (ProcessNode node : emptied) {
                node.wipe();
                node.start();
            }

            String localRead = "GET /kv/secret?consistency=local";
            for (ProcessNode node : emptied) {
                node.await("reason");
                assertThat(StoredAccess.awaitStatus(node, "reader", localRead, ""))
                        .isEqualTo(401);
                await().atMost(TIMEOUT).until(() -> send(node, "stored", localRead, "") == 200);
                assertThat(send(node, "stored", "GET /kv/secret", "")).isEqualTo(503);
            }
            ProcessNode bob = emptied.getFirst();
            await().atMost(TIMEOUT).untilAsserted(() -> {
                Invocation recovery = Invocation.of(Map.of("KADMOS_TOKEN", "the-token-of-stored", "KADMOS_URL",
                        "http://" + bob.address()), "recover", "--yes");
                assertThat(send(bob, "stored", "GET /kv/secret", "")).as(recovery.err()).isEqualTo(200);
            });
            cluster.nodes().forEach(StoredAccess::verify);
        }
    }
}
