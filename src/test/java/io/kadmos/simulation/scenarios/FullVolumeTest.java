package io.kadmos.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.NodeStatus;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.runtime.SimulatedVolume;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Facts;
import io.kadmos.simulation.script.ScriptedScenario;

/** Tests new epochs on full volumes (protocol.md S4). */
@Tag("long")
class FullVolumeTest {

    private static final List<Integer> ALL = List.of(0, 1, 2);

    @Test
    void oldKeysStayReadableBesideFullAndLaggingReplicas() {
        search(1, 8);
    }

    /** A member reports a kilobyte of space, which is gone when a slot needs it. */
    @Test
    void theLastBytesOfAVolumeDoNotCountAsSpace() {
        search(2_046_873_731L, 1);
    }

    @Test
    @Tag("search")
    void oldKeysStayReadableInFreshSeeds() {
        search(new SplittableRandom().nextInt(Integer.MAX_VALUE), 200);
    }

    @Test
    void oldKeysStayReadableAfterAMoveWhileVolumesAreFullAndAMinorityIsDown() {
        LongStream.rangeClosed(1, Long.getLong("simulation.seeds", 12)).forEach(
                seed -> assertThat(FullVolumeScenarios.fullAfterAMove(seed)).as("seed %d", seed)
                        .isEqualTo(Ending.HELD));
    }

    @Test
    void namesTheFullDiskAndStillDeletesWhenARewriteWouldTakeTheSpaceForDeletes() {
        ScriptedScenario script = withTombstones();
        script.put(0, "v".repeat(2_000));
        script.within(ScriptedScenario.LONG, Facts.areActive(ALL, 2));
        script.machine(1).disk().volume().leaveFree(-SimulatedVolume.RESERVE_BYTES * 3 / 4);
        script.pass(Duration.ofSeconds(2));
        script.crash(2);

        script.mustRead(0, "FullDisks[full=[node-1], silent=[node-2]]");
        script.mustRead(1, "FullDisks[full=[node-1], silent=[node-2]]");
        script.delete(0);
    }

    private static void search(long first, int count) {
        LongStream.range(first, first + count).forEach(seed -> assertThat(FullVolumeScenarios.fullAndLagging(seed))
                .as("seed %d", seed).isEqualTo(Ending.HELD));
    }

    @Test
    void fullReplicasThatDifferOnlyInTombstonesCollectThem() {
        ScriptedScenario script = withTombstones();
        FullVolumeScenarios.fill(script, 2);
        script.delete(0, script.otherKeys(9).getLast()); // a full replica rejects the delete of an absent key
        ALL.forEach(member -> FullVolumeScenarios.fill(script, member));

        script.within(ScriptedScenario.LONG, Facts.areActive(ALL, 2));
        script.pass(ScriptedScenario.UNTIL_FORGOTTEN);

        assertThat(ALL).allSatisfy(
                member -> assertThat(script.reply(node(script, member).measurements()).rows().tombstones()).isZero());
        script.mustRead(2, "kept");
    }

    @Test
    void aSlotWhoseDisksFillAfterTheSealWaitsForSpaceAndIsReportedAsUnavailable() {
        ScriptedScenario script = withTombstones();
        List<String> missed = script.otherKeys(10).subList(8, 10);
        // The members lag until the seal, because they reject records while they report free space.
        for (int member = 1; member <= 2; member++) {
            script.machine(member).disk().volume().loseSpaceUnnoticed(true);
            script.machine(3 - member).disk().volume().loseSpaceUnnoticed(false);
            script.put(0, missed.get(member - 1), "value");
            script.pass(Duration.ofMillis(100));
        }
        script.machine(1).disk().volume().loseSpaceUnnoticed(true);
        script.within(ScriptedScenario.LONG, Facts.hasBegun(2));
        script.pass(Duration.ofSeconds(3));

        NodeStatus status = script.reply(node(script, 0).status());
        assertThat(status.slots().withoutQuorum()).as("after a short pause").isZero();
        assertThat(status.nodes()).filteredOn(peer -> peer.storage().orElseThrow().faults().slotsWaitingForSpace() == 1)
                .map(NodeStatus.Peer::name).containsExactlyInAnyOrder("node-1", "node-2");
        script.mustRead(0, "WAITING_FOR_SPACE");
        script.pass(Duration.ofSeconds(10));
        assertSlotsWithoutQuorum(script, 1);
        assertThat(lostReplicas(script)).isZero();
        script.pass(Duration.ofMinutes(2));
        assertThat(lostReplicas(script)).as("for the stop check").isEqualTo(2);

        ALL.forEach(member -> script.machine(member).disk().volume().loseSpaceUnnoticed(false));
        script.within(ScriptedScenario.LONG, Facts.areActive(ALL, 2));
        script.pass(Duration.ofSeconds(1));
        script.mustRead(0, "kept");
        assertThat(script.reply(node(script, 0).status()).nodes())
                .noneMatch(peer -> peer.storage().orElseThrow().hasFaults());
        script.pass(Duration.ofSeconds(5));
        assertSlotsWithoutQuorum(script, 0);
    }

    private static int lostReplicas(ScriptedScenario script) {
        return script.reply(node(script, 0).slotActivity(Set.of(), Call.within(Duration.ofSeconds(2)))).stream()
                .mapToInt(slot -> slot.lost().size()).sum();
    }

    private static void assertSlotsWithoutQuorum(ScriptedScenario script, int slots) {
        for (int member : ALL) {
            NodeStatus.Slots reported = script.reply(node(script, member).status()).slots();
            assertThat(List.of(reported.withoutQuorum(), reported.waitingForTransfer(), reported.underReplicated()))
                    .containsOnly(slots);
            assertThat(script.reply(node(script, member).measurements()).slotsWithoutQuorum()).isEqualTo(slots);
        }
    }

    @Test
    void aMemberThatIsOnlyAboveItsWatermarkCountsTowardsTheQuorumWithSpace() {
        ScriptedScenario script = withTombstones();
        script.machine(2).disk().volume().loseSpaceUnnoticed(true);
        script.put(0, script.otherKeys(9).getLast(), "missed");
        FullVolumeScenarios.fill(script, 2);
        script.machine(1).disk().full(true);

        script.within(ScriptedScenario.LONG, Facts.areActive(List.of(0, 1), 2));

        script.mustRead(0, "kept");
    }

    private static ScriptedScenario withTombstones() {
        ScriptedScenario script = new ScriptedScenario(SimulationOptions.calm(1, 3), List.of());
        script.put(0, "kept");
        script.otherKeys(8).forEach(key -> {
            script.put(0, key, "value");
            script.delete(0, key);
        });
        script.pass(Duration.ofSeconds(1));
        return script;
    }

    private static Node node(ScriptedScenario script, int machine) {
        return script.machine(machine).node().orElseThrow();
    }
}
