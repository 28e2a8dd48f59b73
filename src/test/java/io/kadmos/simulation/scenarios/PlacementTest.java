package io.kadmos.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.node.Placement;
import io.kadmos.dht.node.PlacementStatus;
import io.kadmos.dht.register.Read;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.SimulatedNodes;
import io.kadmos.simulation.cluster.Topology;
import io.kadmos.simulation.mutants.Shape;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Scenario;

/** Tests placement, zones and broken links on whole nodes. {@code MutantTest} runs the remaining scenarios. */
@Tag("long")
class PlacementTest {

    private static final Duration REPLACE_AFTER = SimulatedNodes.SLOTS.replaceAfter();

    @Test
    void aFullDiskReceivesNoSlotsAndADrainWaitsForIt() {
        assertThat(Shape.FULL_DISK_JOINS.ending(1)).isEqualTo(Ending.HELD);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void simultaneousDrainsKeepTheZonesApart(long seed) {
        assertThat(PlacementScenarios.shrinksInThreeZones(seed)).isEqualTo(Ending.HELD);
    }

    @Test
    void aNewNodeWithoutAZoneMovesNothing() {
        assertThat(PlacementScenarios.joinsWithoutZone(1)).isEqualTo(Ending.HELD);
    }

    @Test
    void theStatusNamesANodeThatReceivesNoSlotsForLackOfAZone() {
        Scenario nodes = settled(6, Topology.THREE_ZONES);
        nodes.cluster().nodes().useTopology(nodes.machine(5), new Topology(Topology.Rule.BALANCED, 0));
        nodes.machine(5).loseDisk(nodes.cluster().newDisk());
        nodes.cluster().boot(nodes.machine(5));
        nodes.pass(Duration.ofSeconds(30));
        assertThat(status(nodes, 1).survivesZoneLoss()).isTrue();
        assertThat(status(nodes, 1).warning()).get().asString().contains("receive no slots", "node-5");
    }

    @Test
    void aLostMemberIsReplacedByANodeWithSpaceIfTheTargetIsFull() {
        Scenario nodes = settled(6, Topology.THREE_ZONES);
        nodes.machine(3).disk().full(true);
        int before = slots(nodes, 3);
        nodes.machine(0).crash();
        nodes.until(() -> slots(nodes, 0) == 0);
        assertThat(slots(nodes, 3)).isEqualTo(before);
    }

    @Test
    void theCopiesOfALostZoneGoToTheOthersAndReturnWithIt() {
        Scenario nodes = settled(6, Topology.THREE_ZONES);
        nodes.until(() -> status(nodes, 1).survivesZoneLoss());
        for (int machine : List.of(0, 3)) {
            nodes.machine(machine).crash();
            nodes.machine(machine).depart();
        }
        nodes.until(nodes.cluster()::isSettled);
        nodes.until(() -> status(nodes, 1).misplaced() == 0);
        assertThat(status(nodes, 1).warning()).get().asString().contains("enough zones");
        List.of(0, 3).forEach(machine -> nodes.cluster().boot(nodes.machine(machine)));
        nodes.until(() -> nodes.cluster().isSettled() && status(nodes, 1).survivesZoneLoss());
    }

    @Test
    void theStatusNamesANodeWithoutAZone() {
        PlacementStatus status = status(settled(6, new Topology(Topology.Rule.FIRST_UNLABELLED, 3)), 1);
        assertThat(status.survivesZoneLoss()).isFalse();
        assertThat(status.warning()).get().asString().contains("none is known for node-0");
    }

    @Test
    void theStatusSaysThatPlacementByDistanceIgnoresZones() {
        assertThat(status(settled(6, new Topology(Topology.Rule.NEAREST, 3)), 1).warning()).get().asString()
                .contains("kadmos.replication.placement=balanced");
    }

    @Test
    void everySkippedNodeHasItsReason() {
        Scenario nodes = settled(9, Topology.THREE_ZONES);
        nodes.pass(Duration.ofSeconds(5));
        List<Placement.Skipped> skipped = IntStream.range(0, 60)
                .mapToObj(i -> nodes.join(nodes.machine(1).node().orElseThrow().placement(Key.of("key-" + i),
                        Call.within(Scenario.TIMEOUT))).orElseThrow())
                .flatMap(placement -> placement.skipped().stream()).toList();
        assertThat(skipped).extracting(Placement.Skipped::reason).containsOnly(Placement.Skipped.Reason.ZONE,
                Placement.Skipped.Reason.SHARE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyNodeReportsABrokenLinkUntilItIsRepaired(boolean isOneWay) {
        Scenario nodes = settled(5, Topology.THREE_ZONES);
        int changes = nodes.world().changes().size();
        nodes.network().cut((from, to) -> (from == 1 && to == 2) || (!isOneWay && from == 2 && to == 1));
        nodes.pass(REPLACE_AFTER.multipliedBy(3));
        for (int machine = 0; machine < 5; machine++) {
            assertThat(status(nodes, machine).brokenLinks()).singleElement()
                    .satisfies(link -> assertThat(List.of(link.one(), link.other()))
                            .containsExactlyInAnyOrder("node-1", "node-2"));
        }
        assertThat(nodes.world().changes()).hasSize(changes);
        nodes.network().calm();
        nodes.until(() -> IntStream.range(0, 5).allMatch(machine -> status(nodes, machine).brokenLinks().isEmpty()));
    }

    @Test
    void aCrashedNodeIsNoBrokenLink() {
        Scenario nodes = settled(5, Topology.THREE_ZONES);
        nodes.machine(2).crash();
        for (int second = 0; second < 30; second++) {
            nodes.pass(Duration.ofSeconds(1));
            assertThat(status(nodes, 1).brokenLinks()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"NEAREST, SOME_LINKS", "BALANCED, SOME_LINKS", "NEAREST, RING", "BALANCED, BRIDGE"})
    void slotsComeToRestUnderBrokenLinks(Topology.Rule rule, Partition.Shape shape) {
        Scenario nodes = settled(7, new Topology(rule, 3));
        nodes.network().cut(Partition.draw(shape, 7, nodes.world().scheduler(), new SplittableRandom(1)));
        nodes.cluster().placement().awaitRest();
        assertThat(nodes.world().findings().all()).isEmpty();
    }

    /** The other zones are out of reach, so a prompt response shows that the first request stayed in the zone. */
    @Test
    void aLocalReadGoesToTheReplicaInTheGatewaysZone() {
        Scenario nodes = settled(6, Topology.THREE_ZONES);
        List<Key> keys = IntStream.range(0, 20).mapToObj(i -> Key.of("key-" + i)).toList();
        keys.forEach(key -> nodes.put(0, key.text(), "hello"));
        nodes.pass(Duration.ofSeconds(5));
        nodes.network().cut((from, to) -> from % 3 != to % 3);
        for (Key key : keys) {
            long began = nodes.world().scheduler().nowNanos();
            assertThat(nodes.join(nodes.machine(0).node().orElseThrow().get(key, Consistency.LOCAL,
                    Call.within(Scenario.TIMEOUT)))).isInstanceOf(Read.class);
            assertThat(Duration.ofNanos(nodes.world().scheduler().nowNanos() - began))
                    .as("virtual time, shorter than any retransmission").isLessThan(Duration.ofMillis(20));
        }
    }

    private static Scenario settled(int machines, Topology topology) {
        Scenario nodes = new Scenario(SimulationOptions.calm(1, machines).withSlotBits(5).with(topology));
        nodes.until(nodes.cluster()::isSettled);
        nodes.pass(Duration.ofSeconds(5));
        return nodes;
    }

    private static PlacementStatus status(Scenario nodes, int machine) {
        return nodes.join(nodes.machine(machine).node().orElseThrow().status()).placement();
    }

    private static int slots(Scenario nodes, int machine) {
        return status(nodes, 1).shares().stream().filter(share -> share.name().equals("node-" + machine))
                .mapToInt(PlacementStatus.Share::slots).sum();
    }
}
