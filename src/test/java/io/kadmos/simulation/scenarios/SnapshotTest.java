package io.kadmos.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.BackupSnapshot;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.clients.SnapshotReader;
import io.kadmos.simulation.runtime.DiskHealth;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Scenario;

/** Tests when a snapshot for a backup can be taken and read, and when the nodes free it (protocol.md §14). */
class SnapshotTest {

    private static final Call CALL = Call.within(Duration.ofSeconds(20));
    private static final Key KEY = Key.of("key");
    private static final List<Slot> SLOTS = IntStream.range(0, SimulationOptions.FEW_SLOTS.count()).mapToObj(Slot::new)
            .toList();

    private Scenario nodes = new Scenario(SimulationOptions.calm(1, 3));

    @AfterEach
    void nothingWasFound() {
        assertThat(nodes.world().findings().all()).isEmpty();
    }

    @Test
    void theScriptedScenariosHold() {
        assertThat(List.of(SnapshotScenarios.commitInFlight(1), SnapshotScenarios.restartAfterTheSnapshot(1),
                SnapshotScenarios.pausedGateway(1), SnapshotScenarios.deadGateway(1),
                SnapshotScenarios.staleGateway(1))).containsOnly(Ending.HELD);
    }

    @Test
    @Tag("long")
    void everyBackupIsConsistentBesideClientsThatNeverPause() {
        assertThat(BusyBackups.run(1)).isEqualTo(Ending.HELD);
    }

    @Test
    void showsTheKeysOfAPrefixAsTheyWere() {
        Map<Key, Body> expected = new HashMap<>();
        for (int i = 0; i < 100; i++) {
            nodes.put(0, "a/" + i, "x".repeat(i));
            nodes.put(0, "b/" + i, "other");
            expected.put(Key.of("a/" + i), Scenario.body("x".repeat(i)));
        }
        nodes.put(0, "a/deleted", "gone");
        nodes.delete(0, "a/deleted");
        nodes.write(0, "a/expired", nodes.mutation(new Mutation.Effect.Put(Scenario.body("e"), Duration.ofMillis(1))));
        nodes.pass(Duration.ofMillis(10));
        BackupSnapshot snapshot = take(0);
        nodes.put(1, "a/1", "changed");
        nodes.put(1, "a/new", "new");
        nodes.delete(1, "a/99");

        assertThat(nodes.join(new SnapshotReader(snapshot, "a/", CALL).read(SLOTS))).contains(expected);
    }

    @Test
    void isTakenBesideADeadNodeAndSurvivesOneRestart() {
        nodes.put(0, KEY.text(), "old");
        BackupSnapshot ofAll = take(0);
        nodes.machine(1).crash();
        BackupSnapshot ofTwo = take(0);
        nodes.cluster().bootAll();
        nodes.untilReady();
        nodes.put(0, KEY.text(), "new");

        assertThat(List.of(read(ofAll), read(ofTwo))).containsOnly("old");
    }

    @Test
    void isRefusedWithoutAMajority() {
        nodes.isolate(0);

        assertThat(nodes.join(nodes.machine(0).node().orElseThrow().snapshot(CALL))).isEmpty();
        assertThat(openSnapshots()).isZero();
    }

    @Test
    void isRefusedAtOnceIfMostDisksAreFull() {
        nodes.machine(1).disk().full(true);
        nodes.machine(2).disk().full(true);
        CompletableFuture<Optional<BackupSnapshot>> taken = nodes.machine(0).node().orElseThrow().snapshot(CALL);
        nodes.pass(Duration.ofMillis(50));

        assertThat(taken).isCompletedWithValue(Optional.empty());
    }

    @Test
    void isFreedWhenItIsClosed() {
        BackupSnapshot snapshot = take(0);
        assertThat(openSnapshots()).isEqualTo(3);
        snapshot.close();
        nodes.pass(Duration.ofMillis(50));

        assertThat(openSnapshots()).isZero();
    }

    @Test
    void isKeptWhileItIsReadAndFreedAMinuteAfterTheLastRead() {
        nodes.put(0, KEY.text(), "old");
        BackupSnapshot snapshot = take(0);
        for (int i = 0; i < 3; i++) {
            nodes.pass(Duration.ofSeconds(40));
            assertThat(read(snapshot)).isEqualTo("old");
        }
        assertThat(openSnapshots()).isEqualTo(3);
        nodes.pass(Duration.ofSeconds(61));

        assertThat(openSnapshots()).isZero();
        assertThat(read(snapshot)).isEqualTo("lost");
    }

    @Test
    void isDroppedBeforeTheDiskIsFull() {
        nodes.machine(1).disk().volume().leaveFree(100_000);
        var _ = take(0);
        for (int i = 0; nodes.machine(1).disk().openSnapshots() > 0; i++) {
            assertThat(nodes.put(1, "key-" + i, "x".repeat(1_000))).isInstanceOf(Written.class);
        }

        assertThat(nodes.machine(1).disk().volume().usage().freeBytes()).isBetween(1L, 25_000L);
    }

    @Test
    void backupsWithoutAPauseLeaveMostOfTheTimeToWrites() {
        nodes.network().cut((from, to) -> to == 0 && from != 0);
        var _ = nodes.machine(0).node().orElseThrow().snapshot(CALL);
        nodes.pass(Duration.ofMillis(5));
        long began = nodes.world().scheduler().nowNanos();
        long waited = 0;
        while (nodes.world().scheduler().nowNanos() - began < Duration.ofSeconds(4).toNanos()) {
            long before = nodes.world().scheduler().nowNanos();
            assertThat(nodes.put(1, KEY.text(), "value")).isInstanceOf(Written.class);
            long took = nodes.world().scheduler().nowNanos() - before;
            waited += took > Duration.ofMillis(50).toNanos() ? took : 0;
        }

        assertThat(Duration.ofNanos(waited)).isBetween(Duration.ofMillis(100), Duration.ofSeconds(1));
    }

    /** Slow disks make each slot pause for so long that one of them is sealed at any moment. */
    @Test
    @Tag("long")
    void isTakenWithinSecondsWhileManySlotsMove() {
        nodes = new Scenario(SimulationOptions.calm(1, 5).withSlotBits(12).withSpares(2, 3));
        nodes.cluster().machines().forEach(each -> each.disk().health(new DiskHealth(Duration.ofMillis(40), 0, 0)));
        nodes.cluster().boot(nodes.machine(5));
        nodes.cluster().boot(nodes.machine(6));
        nodes.until(() -> nodes.world().changes().size() > 2);

        assertThat(nodes.join(nodes.machine(0).node().orElseThrow().snapshot(Call.within(Duration.ofSeconds(3)))))
                .isPresent();
        assertThat(nodes.cluster().isSettled()).as("all slots have moved").isFalse();
    }

    private BackupSnapshot take(int through) {
        nodes.pass(Duration.ofMillis(1));
        return nodes.join(nodes.machine(through).node().orElseThrow().snapshot(CALL)).orElseThrow();
    }

    private String read(BackupSnapshot snapshot) {
        return nodes.join(snapshot.get(KEY, CALL)) instanceof Read(var value) ? Steps.text(value) : "lost";
    }

    private int openSnapshots() {
        return nodes.cluster().machines().stream().mapToInt(machine -> machine.disk().openSnapshots()).sum();
    }
}
