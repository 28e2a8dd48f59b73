package io.kadmos.simulation.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.runtime.DiskHealth;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.script.Scenario;

/** Batches and imports beside a slow or stalled replica (protocol.md R28). */
class BulkWritesTest {

    private static final int WRITES = 3_000;
    private static final int CONCURRENCY = 200;

    private final Scenario scenario = new Scenario(2, 3);
    private int started;
    private int written;

    @Test
    void aSlowReplicaReceivesEveryWrite() {
        scenario.machine(2).disk().health(new DiskHealth(Duration.ofMillis(50), 0, 0));
        load();
        scenario.pass(Duration.ofMillis(500));
        assertThat(scenario.machine(2).disk().durable().keySet().stream().filter(RowName::isRecord)).hasSize(WRITES);
    }

    @Test
    void aStalledReplicaDelaysTheWritesOnlyOnce() {
        scenario.machine(2).disk().hang(true);
        assertThat(load()).isLessThan(Duration.ofSeconds(2));
    }

    @Test
    void aDeadReplicaDelaysTheWritesOnlyOnce() {
        scenario.machine(2).crash();
        assertThat(load()).isLessThan(Duration.ofSeconds(2));
    }

    @Test
    void aStalledDiskOfTheGatewayDelaysTheWritesOnlyOnce() {
        scenario.machine(0).disk().hang(true);

        assertThat(load()).isLessThan(Duration.ofSeconds(2));
    }

    @Test
    void aStalledReplicaGetsOnlyALimitedNumberOfWrites() {
        scenario.put(0, "first", "raises the promise ceiling");
        scenario.machine(2).disk().hang(true);
        load();

        assertThat(scenario.machine(2).disk().visible().keySet().stream().filter(RowName::isRecord))
                .hasSizeLessThan(WRITES * 2 / 3);
    }

    @Test
    void aLongBurstNeedsLessThanOneDatagramForEachWrite() {
        long before = scenario.network().carried();
        load();

        assertThat(scenario.network().carried() - before).isLessThan(WRITES);
    }

    @Test
    void aFailedConditionInAGroupEndsItsTurnOnTheOtherMembers() {
        List<String> served = new ArrayList<>();
        scenario.cluster().nodes().onEvent(event -> {
            if (event instanceof NodeEvent.RequestServed(var type, _)) {
                served.add(type);
            }
        });
        Mutation.Effect put = new Mutation.Effect.Put(Scenario.body("x"), null);

        var writes = IntStream.range(0, 50).mapToObj(i -> scenario.machine(0).node().orElseThrow().write(
                Key.of("key-" + i), scenario.mutation(put, Conditions.NEVER), Call.within(Scenario.TIMEOUT).inBulk()))
                .toList();
        assertThat(writes).map(scenario::join).allMatch(PreconditionFailed.class::isInstance);
        scenario.pass(Duration.ofMillis(50));

        assertThat(served).contains("prepare-all");
        assertThat(Collections.frequency(served, "end-round")).isGreaterThanOrEqualTo(50);
    }

    /** Returns the simulated time that the writes took. */
    private Duration load() {
        long beganNanos = scenario.world().scheduler().nowNanos();
        IntStream.range(0, CONCURRENCY).forEach(_ -> writeNext());
        scenario.until(() -> written == WRITES);
        return Duration.ofNanos(scenario.world().scheduler().nowNanos() - beganNanos);
    }

    private void writeNext() {
        if (started < WRITES) {
            Mutation put = scenario.mutation(new Mutation.Effect.Put(Scenario.body("x"), null));
            var _ = scenario.machine(0).node().orElseThrow()
                    .write(Key.of("key-" + started++), put, Call.within(Scenario.TIMEOUT).inBulk())
                    .thenAccept(outcome -> {
                        written += outcome instanceof Written ? 1 : 0;
                        writeNext();
                    });
        }
    }
}
