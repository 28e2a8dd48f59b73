package io.kadmos.simulation.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.script.Scenario;

/** Tests a disk rollback under a running process, as when a VM is restored with its memory (protocol.md B9). */
@Tag("long")
class LiveRollbackTest {

    private static final Duration SETTLE = Duration.ofSeconds(10);

    private final Scenario three = new Scenario(SimulationOptions.calm(3, 3));
    private final Machine restored = three.machine(1);

    @BeforeEach
    void restoreAnIdleNode() {
        three.pass(SETTLE);
        restored.disk().takeSnapshot();
        IntStream.range(0, 50).forEach(i -> three.put(0, "key-" + i, "hello"));
        three.pass(SETTLE);
        restored.disk().rollBack();
        three.pass(Duration.ofSeconds(3));
    }

    @Test
    void theNodeStopsServingWithoutARestart() {
        assertThat(reportsRollback()).as("%s", restored).isTrue();
    }

    @Test
    void aRestartDoesNotClearTheRollback() {
        assertThat(reportsRollback()).isTrue();
        restored.terminate(() -> restored.boot(restored.endpoint()));
        three.pass(SETTLE);
        assertThat(reportsRollback()).as("%s", restored).isTrue();
    }

    /** The write is admitted before any verifier has responded. */
    @Test
    void aWriteThatArrivesDuringTheStartIsNotApplied() {
        restored.crash();
        Partition alone = three.isolate(1);
        restored.boot(restored.endpoint());
        three.until(restored::isServing);
        var write = restored.node().orElseThrow().write(Key.of("key-0"), three.mutation(new Effect.Delete()),
                Call.within(SETTLE));
        three.network().heal(alone);

        assertThat(three.join(write)).isInstanceOf(NotApplied.class);
    }

    private boolean reportsRollback() {
        restored.askReadiness();
        three.pass(Duration.ofMillis(10));
        return restored.saysRolledBack();
    }
}
