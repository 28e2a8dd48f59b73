package io.kadmos.suite.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;
import io.kadmos.testing.load.Phase;

/**
 * Kills and restarts one of three zones at a time while clients read and write. No acknowledged write may be lost, the
 * history must be linearizable, every slot must be served without the zone, and the placement must end as it began. The
 * printed line has the longest operation with its retries, which is the time until every key was served again.
 */
@Order(1)
@Tag("long")
final class ZoneLossIT {

    private static final int ZONES = 3;

    @TempDir
    private Path directory;

    @Test
    void eachZoneOfSixNodesMayFailAndReturn() throws Exception {
        failAndRestartZones(6, ZONES, ProcessCluster::withFewSlots);
    }

    @Test
    @Tag("extended")
    void aZoneOfNineNodesMayFailAndReturn() throws Exception {
        failAndRestartZones(9, 1, UnaryOperator.identity());
    }

    private void failAndRestartZones(int size, int zonesInTurn, UnaryOperator<ProcessCluster> slots) throws Exception {
        List<String> names = IntStream.range(0, size).mapToObj(i -> "kadmos-" + i).toList();
        try (ProcessCluster cluster = slots.apply(new ProcessCluster(directory, names))) {
            for (int i = 0; i < size; i++) {
                cluster.addInitialMemberIn(names.get(i), "zone-" + i % ZONES).start();
            }
            for (ProcessNode node : cluster.nodes()) {
                node.awaitReady();
            }
            cluster.awaitWhole();
            JsonNode placement = cluster.nodes().getFirst().cluster("").get("placement");
            assertThat(placement.get("survivesZoneLoss").asBoolean()).as("%s", placement).isTrue();
            assertThat(placement.get("nodes")).hasSize(size).allSatisfy(node -> assertThat(
                    node.get("slots").asDouble()).isLessThanOrEqualTo(1.10 * (node.get("fairSlots").asInt() + 1)));
            for (int zone = 0; zone < zonesInTurn; zone++) {
                lose(cluster, zone);
            }
            assertThat(cluster.nodes().getFirst().cluster("").get("placement")).isEqualTo(placement);
        }
    }

    private static void lose(ProcessCluster cluster, int zone) throws Exception {
        List<ProcessNode> victims = IntStream.range(0, cluster.nodes().size()).filter(i -> i % ZONES == zone)
                .mapToObj(cluster.nodes()::get).toList();
        try (Phase phase = new Phase(cluster.nodes().size() + " nodes lose zone " + zone, cluster)) {
            victims.parallelStream().forEach(ProcessNode::kill);
            for (ProcessNode victim : victims) {
                cluster.awaitState(victim.name(), "suspect");
            }
            for (ProcessNode survivor : cluster.running()) {
                survivor.awaitMetric("kadmos_slots_without_quorum(\\{.*})? 0\\.0");
                assertThat(survivor.cluster("").at("/placement/survivesZoneLoss").asBoolean()).isFalse();
            }
            phase.end();
            System.out.println(phase);
        }
        for (ProcessNode victim : victims) {
            victim.start();
        }
        for (ProcessNode victim : victims) {
            victim.awaitReady();
        }
        cluster.awaitWhole();
    }
}
