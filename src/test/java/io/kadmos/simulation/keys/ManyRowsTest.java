package io.kadmos.simulation.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.script.Scenario;

/** Tests what operations cost when scanning a row takes time. */
@Tag("long")
class ManyRowsTest {

    private static final Duration ROW_COST = Duration.ofNanos(20_000);
    private static final Effect PUT = new Effect.Put(Scenario.body("x"), null);

    private final Scenario scenario = new Scenario(SimulationOptions.calm(1, 3).withSpares(1, 3).withSlotBits(5));

    @Test
    void aJoinPausesOnlyAFewLargeSlotsAtATime() {
        write(32 * 1_200, i -> "key-" + i, PUT);
        slowDownScans();
        scenario.cluster().boot(scenario.machine(3));
        scenario.until(() -> scenario.machine(3).isServing() && scenario.cluster().isSettled());
        assertThat(scenario.cluster().pauses()).hasSizeGreaterThan(16).last(InstanceOfAssertFactories.DURATION)
                .isLessThan(Duration.ofMillis(600));
        assertThat(scenario.machine(3).disk().durable().keySet().stream().filter(RowName::isRecord).count())
                .isEqualTo(IntStream.range(0, 32 * 1_200).filter(
                        i -> scenario.cluster().members(Key.of("key-" + i)).contains(scenario.machine(3))).count());
    }

    /** Listing such a slot once takes 160 ms. The joining replica has pre-copied it, and nobody writes. */
    @Test
    void theMembersThatStayDoNotListALargeSlot() {
        List<String> keys = Stream.iterate(0, i -> i + 1).map(i -> "key-" + i)
                .filter(key -> new SlotSpace(5).slotOf(Key.of(key).id()).index() < 2).limit(16_000).toList();
        write(keys.size(), keys::get, PUT);
        scenario.pass(Duration.ofSeconds(20));
        slowDownScans();
        scenario.cluster().boot(scenario.machine(3));
        scenario.until(() -> scenario.machine(3).isServing() && scenario.cluster().isSettled());
        assertThat(keys).anyMatch(key -> scenario.cluster().members(Key.of(key)).contains(scenario.machine(3)));
        assertThat(scenario.cluster().pauses()).last(InstanceOfAssertFactories.DURATION)
                .isLessThan(Duration.ofMillis(100));
    }

    @Test
    void theRepairOfOneRowPerSlotLeavesDiskTimeForClients() {
        write(32 * 600, i -> "key-" + i, PUT);
        Machine away = scenario.machine(2);
        away.crash();
        write(100, i -> "missed-" + i, PUT);
        scenario.pass(Scenario.TIMEOUT);
        slowDownScans();
        scenario.cluster().boot(away);

        long mostScans = 0;
        for (int step = 0; step < 40; step++) {
            long before = away.disk().rangesRead();
            scenario.pass(Duration.ofMillis(500));
            mostScans = Math.max(mostScans, away.disk().rangesRead() - before);
        }

        assertThat(ROW_COST.multipliedBy(mostScans * 128)).isLessThan(Duration.ofMillis(400));
        assertThat(IntStream.range(0, 100))
                .allMatch(i -> scenario.cluster().durable(away, Key.of("missed-" + i)).isPresent());
    }

    @Test
    void oneRequestForOneKeyPassesThousandsOfDeletedKeys() {
        write(10_001, i -> "queue/" + (100_000 + i), PUT);
        write(10_000, i -> "queue/" + (100_000 + i), new Effect.Delete());
        long scans = scenario.machine(1).disk().rangesRead();
        assertThat(list(KeyRange.of("queue/", ""), 1)).containsExactly("queue/110000");
        assertThat(scenario.machine(1).disk().rangesRead() - scans).isLessThan(30);
    }

    @Test
    void aFolderCostsAFewRowsWhateverItsSize() {
        write(100 * 130, i -> i % 100 + "/" + i, PUT);
        slowDownScans();
        long beganNanos = scenario.world().scheduler().nowNanos();
        assertThat(list(KeyRange.of("", "/"), 1_000)).hasSize(100);
        assertThat(Duration.ofNanos(scenario.world().scheduler().nowNanos() - beganNanos))
                .isLessThan(ROW_COST.multipliedBy(100 * 30));
    }

    private void slowDownScans() {
        IntStream.range(0, 4).forEach(i -> scenario.machine(i).disk().rowCost(ROW_COST));
    }

    private Stream<String> list(KeyRange range, int limit) {
        RangePage page = (RangePage) scenario.join(gateway().list(KeyRanges.of(range, List.of("")), limit,
                Call.within(Scenario.TIMEOUT)));
        return page.entries().stream().map(RangePage.Entry::name);
    }

    private void write(int count, IntFunction<String> keys, Effect effect) {
        for (int from = 0; from < count; from += 50) {
            IntStream.range(from, Math.min(count, from + 50)).mapToObj(i -> gateway().write(Key.of(keys.apply(i)),
                    scenario.mutation(effect), Call.within(Scenario.TIMEOUT))).toList()
                    .forEach(write -> assertThat(scenario.join(write)).isInstanceOf(Written.class));
        }
    }

    private Node gateway() {
        return scenario.machine(0).node().orElseThrow();
    }
}
