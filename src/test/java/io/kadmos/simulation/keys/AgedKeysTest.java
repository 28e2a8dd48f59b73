package io.kadmos.simulation.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ResumePoint;
import io.kadmos.dht.register.WatchHandle;
import io.kadmos.dht.register.WatchedKeys;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.slot.SlotSettings;
import io.kadmos.dht.storage.DurableRows;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.clients.RecordingSubscriber;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.script.Scenario;

/** Tests hidden tombstones and confirmed slots with the intervals of production (protocol.md R33, R34). */
@Tag("long")
class AgedKeysTest {

    private static final KeyRanges ALL = new KeyRanges(List.of(KeyRange.of("q/", "")));
    private static final Call CALL = Call.within(Duration.ofSeconds(10));
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration UNTIL_REMOVED = SlotSettings.DEFAULT.forgetAfter().plus(MINUTE);
    /** Enough for a walk of the whole index. */
    private static final int MANY = 1_100;
    /** Enough for a walk after a listing. */
    private static final int FEW = 100;

    private final Scenario scenario = Scenario.beforeBootstrap(SimulationOptions.calm(5, 3).withSpares(1, 3));
    private final List<String> served = new ArrayList<>();

    @BeforeEach
    void start() {
        scenario.cluster().nodes().useProductionIntervals(Duration.ofDays(1));
        scenario.cluster().nodes().onEvent(event -> {
            if (event instanceof NodeEvent.RequestServed(var type, _)) {
                served.add(type);
            }
        });
        scenario.cluster().bootAll();
        scenario.untilReady();
        scenario.pass(Duration.ofSeconds(5));
        scenario.hurry();
    }

    @AfterEach
    void checkInvariants() {
        assertThat(scenario.world().findings().all()).isEmpty();
    }

    @Test
    void expiredKeysLeaveTheIndexWithoutAListingAndCanBeCreatedAgain() {
        write(MANY, new Effect.Put(Scenario.body("session"), Duration.ofSeconds(5)));
        scenario.pass(UNTIL_REMOVED);

        assertThat(List.of(entries(0), entries(1), entries(2))).containsOnly(0L);
        scenario.put(1, "q/1", "again");
        assertThat(list(0)).isOne();
    }

    @Test
    void aSubscriberResumesPastHiddenTombstones() {
        WatchHandle first = node(0).watch(new WatchedKeys.Many(ALL), ResumePoint.NOW, new RecordingSubscriber());
        scenario.pass(Duration.ofSeconds(3));
        long position = first.position();
        first.end();
        write(MANY, new Effect.Delete());
        scenario.pass(Duration.ofMinutes(8));
        assertThat(List.of(hidden(0), hidden(1), hidden(2))).containsOnly((long) MANY);

        RecordingSubscriber second = new RecordingSubscriber();
        node(1).watch(new WatchedKeys.Many(ALL), ResumePoint.at(position), second);
        scenario.pass(Duration.ofSeconds(3));

        assertThat(Set.copyOf(second.reported())).hasSize(MANY).allMatch(change -> change.startsWith("delete "));
    }

    @Test
    void aMemberThatMissedTheDeletesBringsNoKeyBack() {
        write(FEW, new Effect.Put(Scenario.body("job"), null));
        Partition without = scenario.isolate(2);
        write(FEW, new Effect.Delete());
        assertThat(list(0)).isZero();
        scenario.pass(UNTIL_REMOVED);
        assertThat(entries(0)).isZero();

        scenario.isolate(1);
        scenario.network().heal(without);

        assertThat(list(2)).isZero();
    }

    @Test
    void hidesNothingWithoutAQuorumAndTriesAgainLater() {
        write(MANY, new Effect.Delete());
        Partition without = scenario.isolate(0);
        scenario.pass(MINUTE);
        assertThat(hidden(0)).isZero();

        scenario.network().heal(without);
        scenario.pass(UNTIL_REMOVED);

        assertThat(entries(1)).isZero();
        assertThat(hidden(0)).isEqualTo(MANY);
    }

    @Test
    void aBareQuorumReadsNoKeysWhileOnlyOneMemberHasHidden() {
        scenario.put(0, "q/live", "job");
        write(MANY, new Effect.Delete());
        scenario.machine(2).crash();
        restart(1); // which delays its walk
        while (hidden(0) < MANY && hidden(1) == 0) {
            scenario.pass(Duration.ofMillis(200));
        }
        assertThat(hidden(1)).isZero();

        served.clear();
        assertThat(list(0)).isOne();
        assertThat(Collections.frequency(served, "query")).isLessThan(10);
    }

    @Test
    void aNodeThatRestartsWhileAnotherIsDownKeepsHidingAndRemoves() {
        write(MANY, new Effect.Delete());
        scenario.pass(MINUTE);
        scenario.machine(2).crash();
        restart(0);

        served.clear();
        assertThat(list(0)).isZero();
        assertThat(served).contains("list-keys").doesNotContain("query");

        scenario.pass(UNTIL_REMOVED);
        assertThat(entries(0)).isZero();
    }

    @Test
    void olderRecordsNeedOnlyAQuorumAfterTwoRepairCycles() {
        write(FEW, new Effect.Put(Scenario.body("setting"), null));
        scenario.cluster().boot(scenario.machine(3));
        scenario.pass(MINUTE);
        Machine leaving = scenario.machine(2);
        leaving.drain(() -> {
            leaving.depart();
            leaving.crash();
        });
        scenario.until(leaving::hasDeparted);
        scenario.pass(MINUTE.multipliedBy(2));

        served.clear();
        readAll();
        assertThat(Collections.frequency(served, "query")).isBetween(FEW, FEW + FEW / 10);

        scenario.machine(3).crash();
        restart(0); // the confirmation of one member suffices
        served.clear();
        assertThat(list(0)).isEqualTo(FEW);
        assertThat(served).doesNotContain("query");
        readAll();
        assertThat(served).doesNotContain("prepare", "accept");
    }

    private void write(int keys, Effect effect) {
        for (int i = 0; i < keys; i++) {
            assertThat(scenario.write(0, "q/" + i, scenario.mutation(effect))).isInstanceOf(Written.class);
        }
        scenario.pass(Duration.ofMillis(100));
    }

    private void readAll() {
        for (int i = 0; i < FEW; i++) {
            assertThat(((Read) scenario.get(0, "q/" + i)).value()).isPresent();
        }
    }

    private void restart(int machine) {
        scenario.machine(machine).crash();
        scenario.cluster().boot(scenario.machine(machine));
        scenario.pass(Duration.ofSeconds(15));
    }

    private long entries(int machine) {
        return scenario.machine(machine).disk().visible().keySet().stream().filter(RowName::isIndexEntry).count();
    }

    private long hidden(int machine) {
        return scenario.machine(machine).disk().visible().entrySet().stream()
                .filter(entry -> entry.getKey().isIndexEntry()
                        && DurableRows.readHidden(entry.getKey().bytes(), entry.getValue()).isPresent())
                .count();
    }

    private int list(int through) {
        RangePage page = (RangePage) scenario.join(node(through).list(ALL, 1_000, CALL));
        assertThat(page.next()).isNull();
        return page.entries().size();
    }

    private Node node(int machine) {
        return scenario.machine(machine).node().orElseThrow();
    }
}
