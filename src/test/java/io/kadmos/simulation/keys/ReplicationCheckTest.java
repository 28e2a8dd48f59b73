package io.kadmos.simulation.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.status.ReplicationStatus;
import io.kadmos.simulation.runtime.SimulatedVolume;
import io.kadmos.simulation.script.Scenario;

/** A replication check succeeds when, and only when, every earlier write is on all its replicas (protocol.md R35). */
final class ReplicationCheckTest {

    private static final Call CALL = Call.within(Scenario.TIMEOUT);

    private final Scenario scenario = new Scenario(1, 3);
    private int polls;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fetchesMissedWritesAndEndsUnderWritersThatNeverPause(boolean wasDown) {
        awaitReplication();
        scenario.isolate(2);
        List<Key> keys = IntStream.range(0, 40).mapToObj(i -> Key.of("key-" + i)).toList();
        keys.forEach(key -> assertThat(scenario.put(0, key.text(), "v")).isInstanceOf(Written.class));
        scenario.pass(Scenario.TIMEOUT);
        if (wasDown) {
            scenario.machine(2).crash();
            scenario.cluster().bootAll();
        }
        scenario.network().calm();
        scenario.network().distance(Duration.ofMillis(10));
        IntStream.range(0, 4).forEach(writer -> keepWriting(Key.of("busy-" + writer)));

        awaitReplication();

        assertThat(keys).allMatch(key -> scenario.cluster().durable(scenario.machine(2), key).isPresent());
    }

    @Test
    void waitsForANodeThatHasJustDied() {
        Id check = awaitReplication();
        scenario.machine(2).crash();

        assertThat(poll(check).waitingFor()).containsExactly("node-2");
        assertThat(poll(check).replicated()).isFalse();
    }

    @Test
    void doesNotSucceedWhileAFullDiskLacksAWrite() {
        scenario.isolate(2);
        assertThat(scenario.put(0, "key", "v".repeat(5_000))).isInstanceOf(Written.class);
        scenario.machine(2).disk().volume().leaveFree(-SimulatedVolume.RESERVE_BYTES);
        scenario.network().calm();

        for (int second = 0; second < 10; second++) {
            assertThat(poll(Id.ZERO).replicated()).isFalse();
            scenario.pass(Duration.ofSeconds(1));
        }
        assertThat(poll(Id.ZERO).waitingFor()).containsExactly("node-2");
        scenario.machine(2).disk().volume().enlarge();
        scenario.until(() -> poll(Id.ZERO).replicated());
    }

    private void keepWriting(Key key) {
        var _ = scenario.machine(0).node().orElseThrow()
                .write(key, scenario.mutation(new Effect.Put(Scenario.body("v"), null)), CALL)
                .thenRun(() -> keepWriting(key));
    }

    private Id awaitReplication() {
        Id check = Id.parse(poll(null).id());
        scenario.until(() -> poll(check).replicated());
        return check;
    }

    /** Alternates between two nodes, as a load balancer does. */
    private ReplicationStatus poll(@Nullable Id check) {
        return scenario.join(scenario.machine(polls++ % 2).node().orElseThrow().checkReplication(check, CALL));
    }
}
