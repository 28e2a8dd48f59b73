package io.kadmos.suite.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;

/** Fencing tokens across a restore into a new cluster (protocol.md R24). */
@Tag("long")
final class RestoreIT {

    private static final String PATIENT = "--kadmos.http.request-deadline=20s";
    private static final List<String> LOCKS = List.of("held", "released");

    @TempDir
    private Path directory;

    @Test
    void everyNodeOfTheNewClusterIssuesHigherTokensThanTheOldClusterEverDid() throws Exception {
        String backup;
        long highest = 0;
        try (ProcessCluster old = new ProcessCluster(directory.resolve("old"), List.of("alice"), PATIENT)) {
            old.form();
            ProcessNode alice = old.node("alice");
            fence(alice, "held");
            backup = alice.send(alice.request("/cluster/export"), BodyHandlers.ofString()).body();
            assertThat(alice.post("/cluster/import", backup).statusCode()).isEqualTo(200);
            for (int i = 0; i < 10; i++) {
                highest = Math.max(highest, fence(alice, LOCKS.get(i % 2)));
            }
            assertThat(highest).as("after an import of the cluster's own backup").isLessThan(1L << 53);
        }
        try (ProcessCluster restored = new ProcessCluster(directory.resolve("new"), List.of("bob", "carol"), PATIENT)) {
            restored.form();
            assertThat(restored.node("bob").post("/cluster/import", backup).statusCode()).isEqualTo(200);
            for (ProcessNode node : restored.nodes().reversed()) {
                for (String lock : LOCKS) {
                    assertThat(fence(node, lock)).isGreaterThan(highest);
                }
            }
            assertThatABatchHasTheExactToken(restored.node("carol"));
        }
    }

    private static void assertThatABatchHasTheExactToken(ProcessNode node) throws Exception {
        JsonNode result = new JsonMapper().readTree(node.send(node.request("/kv/")
                .header("Content-Type", "application/x-ndjson")
                .POST(BodyPublishers.ofString("{\"put\":\"held\",\"text\":\"me\"}\n")), BodyHandlers.ofString())
                .body());
        assertThat(result.get("fence").longValue()).isGreaterThan(1L << 53);
        assertThat(result.get("fenceString").stringValue()).isEqualTo(Long.toString(result.get("fence").longValue()));
    }

    private static long fence(ProcessNode node, String key) throws Exception {
        return node.send(node.request("/kv/" + key).PUT(BodyPublishers.ofString("me")), BodyHandlers.discarding())
                .headers().firstValueAsLong("Kadmos-Fence").orElseThrow();
    }
}
