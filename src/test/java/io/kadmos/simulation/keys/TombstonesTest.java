package io.kadmos.simulation.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.Read;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.cluster.SimulatedNodes;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.script.Scenario;

/** Tests that each member purges the tombstones of an older epoch independently, and that repair restores none. */
@Tag("long")
class TombstonesTest {

    private static final int MEMBERS = 3;
    private static final int KEYS = 12;
    private static final Duration FORGET_AFTER = SimulatedNodes.SLOTS.forgetAfter();

    private final Scenario three = new Scenario(SimulationOptions.calm(5, MEMBERS));
    private final Slot slot = SimulationOptions.FEW_SLOTS.slotOf(Key.of("key-0").id());
    private final List<String> keys = IntStream.iterate(0, i -> i + 1).mapToObj(i -> "key-" + i)
            .filter(key -> SimulationOptions.FEW_SLOTS.slotOf(Key.of(key).id()).equals(slot)).limit(KEYS).toList();

    @BeforeEach
    void deleteAllAndBeginAnotherEpoch() {
        keys.forEach(key -> three.put(0, key, "hello"));
        keys.forEach(key -> three.delete(1, key));
        three.pass(FORGET_AFTER);
        three.until(() -> epoch() == 2);
        assertThat(copiesOf(1)).isEqualTo(MEMBERS * KEYS);
    }

    /** The member purges the tombstones later than the others, because it measures the time from its restart. */
    @ParameterizedTest
    @ValueSource(ints = {1, 15, 30, 44})
    void aRestartInTheWindowBringsNoneBack(int secondsBeforeTheRestart) {
        three.pass(Duration.ofSeconds(secondsBeforeTheRestart));
        three.machine(2).crash();
        three.cluster().boot(three.machine(2));
        for (Duration passed = Duration.ZERO; passed.compareTo(FORGET_AFTER.multipliedBy(2)) < 0; passed = passed
                .plusSeconds(1)) {
            three.pass(Duration.ofSeconds(1));
            assertThat(copiesOf(2)).as("tombstones that were made anew").isZero();
        }
        assertThat(epoch()).isEqualTo(2);
        assertThat(copies()).as("what is left of the tombstones").isEmpty();
        assertThat(keys).allSatisfy(key -> assertThat(three.get(2, key)).isEqualTo(new Read(Optional.empty())));
    }

    /** A delete in the current epoch still reaches a member that missed it. */
    @Test
    void aTombstoneOfThePresentEpochIsRepaired() {
        three.put(0, keys.getFirst(), "again");
        Partition without = three.isolate(2);
        three.delete(0, keys.getFirst());
        three.pass(Duration.ofSeconds(3));
        three.network().heal(without);
        three.until(() -> three.cluster().durable(three.machine(2), Key.of(keys.getFirst()))
                .filter(record -> record.header().tombstone()).isPresent());
    }

    /** After a restart, all slots become due at the same moment. */
    @Test
    void slotsAreCollectedOneAfterTheOther() {
        IntStream.range(0, 200).forEach(i -> {
            three.put(0, "other-" + i, "hello");
            three.delete(0, "other-" + i);
        });
        three.pass(Duration.ofSeconds(10));
        Machine machine = three.machine(2);
        long rows = rowsOf(machine);
        three.cluster().machines().forEach(Machine::crash);
        three.cluster().bootAll();

        three.pass(FORGET_AFTER.minusSeconds(5));
        three.isolate(2); // so that no other member makes it scan
        three.pass(Duration.ofSeconds(30));
        assertThat(rowsOf(machine)).isLessThan(rows - 2 * KEYS);
        assertThat(machine.disk().mostOpenScans()).isLessThanOrEqualTo(3);
    }

    private static long rowsOf(Machine machine) {
        return machine.disk().durable().keySet().stream().filter(RowName::isRecord).count();
    }

    private int epoch() {
        return three.cluster().configurations(slot).getFirst().epoch();
    }

    /** The number of copies that were accepted in an epoch. */
    private long copiesOf(int epoch) {
        return copies().filter(record -> record.accepted().epoch() == epoch).count();
    }

    private Stream<StoredRecord> copies() {
        return IntStream.range(0, MEMBERS).boxed().flatMap(member -> keys.stream()
                .map(key -> three.cluster().durable(three.machine(member), Key.of(key)))).flatMap(Optional::stream);
    }
}
