package io.kadmos.simulation.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.slot.SlotSettings;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.runtime.NetworkConditions;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.script.Scenario;

/**
 * Tests that a key with 200 keyed writes per second stays available while its slot, which holds their idempotency
 * records, changes its epoch (protocol.md G4, T14). The nodes have the limits and intervals of production.
 */
@Tag("long")
class HotKeyRecordsTest {

    private static final Key KEY = Key.of("hot");
    private static final int WRITES_PER_SECOND = 200;
    private static final Duration ROW_COST = Duration.ofNanos(20_000);
    private static final Effect PUT = new Effect.Put(Scenario.body("x"), null);

    private final Scenario scenario = Scenario.beforeBootstrap(SimulationOptions.calm(1, 3).withSpares(1, 3));
    private final List<WriteOutcome> failed = new ArrayList<>();
    private int unanswered;

    /** With this latency, the members have different writes in flight when they are sealed. */
    @BeforeEach
    void start() {
        scenario.cluster().nodes().useProductionIntervals(SlotSettings.DEFAULT.replaceAfter());
        scenario.cluster().bootAll();
        scenario.untilReady();
        scenario.network().conditions(new NetworkConditions(Duration.ofMillis(5), 0, 0, 0, 0));
        scenario.cluster().machines().forEach(machine -> machine.disk().rowCost(ROW_COST));
    }

    /** Slow scans stand for more records: a transfer that listed all of them would take longer than a request may. */
    @Test
    void noWriteFailsInARenewalOrAReplacement() {
        scenario.cluster().machines().forEach(machine -> machine.disk().rowCost(ROW_COST.multipliedBy(5)));
        scenario.pass(SlotSettings.DEFAULT.forgetAfter().minusSeconds(30));
        write(Duration.ofSeconds(50), 3);
        assertThat(epoch()).isEqualTo(2);
        assertThat(scenario.cluster().pauses()).hasSize(3).allMatch(pause -> pause.toMillis() < 1_000);

        scenario.cluster().boot(scenario.machine(3));
        write(Duration.ofSeconds(5), 2);
        scenario.machine(2).drain(() -> {});
        write(Duration.ofSeconds(20), 2);

        assertThat(scenario.cluster().members(KEY)).contains(scenario.machine(3)).doesNotContain(scenario.machine(2));
        allWritesSucceeded();
    }

    @Test
    @Tag("search")
    void theRecordsLevelOffAndNoWriteFailsIn45Minutes() {
        for (int minute = 1; minute <= 45; minute++) {
            write(Duration.ofMinutes(1), 3);
            List<Long> records = Stream.of(0, 1, 2).map(this::records).toList();
            System.out.println("minute " + minute + ": epoch " + epoch() + ", records " + records);
            assertThat(records).allMatch(count -> count < Duration.ofMinutes(23).toSeconds() * WRITES_PER_SECOND);
            assertThat(failed).isEmpty();
        }

        System.out.println("pauses: " + scenario.cluster().pauses());
        assertThat(epoch()).isGreaterThanOrEqualTo(5);
        allWritesSucceeded();
    }

    /** Writes at a fixed rate through the first machines in turn, without waiting for responses. */
    private void write(Duration duration, int gateways) {
        for (int i = 0; i < duration.toSeconds() * WRITES_PER_SECOND; i++) {
            unanswered++;
            var _ = scenario.machine(i % gateways).node().orElseThrow()
                    .write(KEY, scenario.keyed(PUT, Conditions.NONE), Call.within(Scenario.TIMEOUT))
                    .thenAccept(this::ended);
            scenario.pass(Duration.ofSeconds(1).dividedBy(WRITES_PER_SECOND));
        }
    }

    private void ended(WriteOutcome outcome) {
        unanswered--;
        if (!(outcome instanceof Written)) {
            failed.add(outcome);
        }
    }

    private void allWritesSucceeded() {
        scenario.until(() -> unanswered == 0);
        assertThat(failed).as("%d failed writes, with the pauses %s", failed.size(), scenario.cluster().pauses())
                .isEmpty();
        assertThat(scenario.world().findings().all()).isEmpty();
    }

    private long records(int machine) {
        return scenario.machine(machine).disk().durable().keySet().stream().filter(RowName::isRecord).count();
    }

    private int epoch() {
        return scenario.cluster().configurations(SimulationOptions.FEW_SLOTS.slotOf(KEY.id())).getFirst().epoch();
    }
}
