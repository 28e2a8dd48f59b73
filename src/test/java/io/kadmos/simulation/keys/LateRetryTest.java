package io.kadmos.simulation.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Conditions.Tags;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.cluster.SimulatedNodes;
import io.kadmos.simulation.script.Scenario;

/** Tests that a client that retries its writes after 20 later writes gets the original outcomes (protocol.md G7). */
@Tag("long")
class LateRetryTest {

    private static final String KEY = "greeting";
    private static final int OTHERS = 20;
    private static final Duration FORGET_AFTER = SimulatedNodes.SLOTS.forgetAfter();

    private final Scenario three = new Scenario(SimulationOptions.calm(12, 3).withSpares(1, 3));
    private final List<Mutation> writes = new ArrayList<>();
    private final List<Written> outcomes = new ArrayList<>();

    @BeforeEach
    void writesAndOthersFollow() {
        three.pass(FORGET_AFTER);
        Written old = (Written) three.put(0, KEY, "old");
        Conditions unchanged = new Conditions(new Tags.OneOf(Set.of(old.applied().version())), null);
        write(three.keyed(new Effect.Put(Scenario.body("hello"), null), unchanged));
        write(three.keyed(new Effect.Delete(), Conditions.NONE));
        write(three.keyed(new Effect.Put(Scenario.body("again"), null), Conditions.NONE));
        othersFollow();
    }

    private void othersFollow() {
        for (int i = 0; i < OTHERS; i++) {
            three.write(i % 3, KEY, three.keyed(new Effect.Put(Scenario.body("later"), null), Conditions.NONE));
        }
    }

    private void write(Mutation mutation) {
        writes.add(mutation);
        outcomes.add((Written) three.write(0, KEY, mutation));
    }

    @AfterEach
    void nothingWasFound() {
        assertThat(three.world().findings().all()).isEmpty();
    }

    @Test
    void recognisesARetryAfterAllNodesRestart() {
        restartAll();
        allAreRecognised();
    }

    /** By the new time, the write appears old enough to be forgotten. */
    @Test
    void recognisesARetryAfterAllClocksStep() {
        write(three.keyed(new Effect.Put(Scenario.body("at the old time"), null), Conditions.NONE));
        three.cluster().machines().forEach(machine -> machine.clock().step(Duration.ofHours(1)));
        restartAll();
        othersFollow();
        allAreRecognised();
    }

    private void restartAll() {
        three.cluster().machines().stream().filter(Machine::isServing).forEach(Machine::crash);
        three.cluster().bootAll();
        three.untilReady();
    }

    @Test
    void recognisesARetryInALaterEpoch() {
        three.cluster().boot(three.machine(3));
        three.machine(0).drain(three.machine(0)::depart);
        three.until(() -> three.machine(0).hasDeparted() && three.cluster().isSettled());
        allAreRecognised();
    }

    /** There are enough idempotency records to trigger a new epoch, which purges them after a while. */
    @Test
    void recognisesARetryUntilItsRecordExpires() {
        three.until(() -> epoch() == 2);
        three.pass(FORGET_AFTER.minusSeconds(5));
        allAreRecognised();
        assertThat(idempotencyRecords()).isNotEmpty();
        three.pass(FORGET_AFTER.multipliedBy(3));
        assertThat(idempotencyRecords()).isEmpty();
    }

    private void allAreRecognised() {
        for (int i = 0; i < writes.size(); i++) {
            Written again = (Written) three.write(1 + i % 2, KEY, writes.get(i));
            assertThat(again.applied().version()).isEqualTo(outcomes.get(i).applied().version());
            assertThat(again.applied().created()).isEqualTo(outcomes.get(i).applied().created());
        }
        assertThat(((Read) three.get(2, KEY)).value().orElseThrow().body()).isEqualTo(Scenario.body("later"));
    }

    private int epoch() {
        return three.cluster().configurations(SimulationOptions.FEW_SLOTS.slotOf(Key.of(KEY).id())).getFirst().epoch();
    }

    private Stream<StoredRecord> idempotencyRecords() {
        Slot slot = SimulationOptions.FEW_SLOTS.slotOf(Key.of(KEY).id());
        return writes.stream()
                .map(write -> Key.idempotencyRecord(write.op().hex(), SimulationOptions.FEW_SLOTS.prefix(slot)))
                .flatMap(idempotencyRecord -> three.cluster().machines().stream()
                        .map(machine -> three.cluster().durable(machine, idempotencyRecord)))
                .flatMap(Optional::stream);
    }
}
