package io.kadmos.suite.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;
import io.kadmos.testing.StoredAccess;
import io.kadmos.testing.load.Phase;

/**
 * Of four nodes under load, one dies and another drains; then an operator force-removes the dead node. The dead node
 * would be replaced automatically only after a day, so no step succeeds because of that timeout.
 */
@Order(3)
@Tag("long")
final class DrainBesideDeadNodeIT {

    @TempDir
    private Path directory;

    @Test
    void theDrainEndsAndTheNodeThatWasForceRemovedIsNotTrusted() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, List.of("alice", "bob", "carol", "dave"),
                StoredAccess.settings(directory, "--kadmos.replication.replace-after=24h")).withFewSlots()) {
            cluster.form();
            cluster.awaitWhole();
            StoredAccess.store(cluster.node("dave"));
            ProcessNode leaver = cluster.node("carol");
            ProcessNode dead = cluster.node("dave");
            try (Phase phase = new Phase("a drain beside a dead node", cluster)) {
                dead.kill();
                leaver.drain();
                leaver.awaitDrained();
                System.out.println(leaver.cluster("/drain").get("detail").asString());
                leaver.terminate();

                cluster.awaitState(dead.name(), "suspect");
                giveUp(dead, cluster.node("alice"));
                dead.start();
                dead.await("\"reason\":\"rolled-back\"");
                phase.end();
                StoredAccess.verify(cluster.node("alice"));
                System.out.println(phase);
            }
        }
    }

    private static void giveUp(ProcessNode dead, ProcessNode gateway) throws Exception {
        JsonNode listed = gateway.cluster("/nodes").get("nodes").valueStream()
                .filter(node -> node.get("name").asString().equals(dead.name())).findFirst().orElseThrow();
        String clusterId = gateway.cluster("").at("/cluster/id").asString();
        HttpResponse<String> reply = gateway
                .post("/cluster/nodes/" + listed.get("id").asString() + "/give-up?confirm=" + clusterId, "");
        assertThat(reply.statusCode()).as(reply.body()).isEqualTo(200);
        assertThat(reply.body()).contains(listed.get("disk").asString(), "\"preview\":false");
        assertThat(gateway.output()).contains("an operator force-removed a disk");
    }
}
