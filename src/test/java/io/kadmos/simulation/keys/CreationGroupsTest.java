package io.kadmos.simulation.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.runtime.DiskHealth;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.script.Scenario;

/** The groups of an import, also beside a slow, stalled or dead replica (protocol.md R37). */
class CreationGroupsTest {

    private static final int GROUPS = 48;
    private static final int KEYS = 64;
    private static final int CONCURRENCY = 8;

    private final Scenario scenario = new Scenario(2, 3);
    private int started;
    private int ended;
    private int created;

    @Test
    void createsOnlyTheKeysWithoutARecord() {
        scenario.put(1, "key-0-1", "earlier");
        scenario.delete(1, "key-0-2");

        assertThat(scenario.join(createAll(0))).hasSize(KEYS - 2).doesNotContain(Key.of("key-0-1"), Key.of("key-0-2"));

        assertThat(scenario.get(2, "key-0-0")).isInstanceOfSatisfying(Read.class,
                read -> assertThat(read.value().orElseThrow().body()).isEqualTo(Scenario.body("x")));
    }

    @Test
    void aSingleWriteRecognizesWhatItsGroupHasCreated() {
        scenario.join(createAll(0));
        scenario.put(1, "key-0-0", "later");

        assertThat(scenario.write(2, "key-0-0", put(0, 0))).isInstanceOfSatisfying(Written.class,
                written -> assertThat(written.applied().isReplay()).isTrue());
    }

    @Test
    void aSlowReplicaReceivesEveryKey() {
        scenario.machine(2).disk().health(new DiskHealth(Duration.ofMillis(200), 0, 0));

        assertThat(load()).isGreaterThan(Duration.ofSeconds(1));

        assertThat(scenario.machine(2).disk().durable().keySet().stream().filter(RowName::isRecord))
                .hasSize(GROUPS * KEYS);
    }

    @Test
    void aStalledReplicaDelaysTheGroupsOnlyOnce() {
        scenario.machine(2).disk().hang(true);
        assertThat(load()).isLessThan(Duration.ofSeconds(2));
    }

    @Test
    void aDeadReplicaDelaysTheGroupsOnlyOnce() {
        scenario.machine(2).crash();
        assertThat(load()).isLessThan(Duration.ofSeconds(2));
    }

    /** Returns the simulated time that the groups took. All their keys must be created. */
    private Duration load() {
        long beganNanos = scenario.world().scheduler().nowNanos();
        IntStream.range(0, CONCURRENCY).forEach(_ -> startNext());
        scenario.until(() -> ended == GROUPS);
        assertThat(created).isEqualTo(GROUPS * KEYS);
        return Duration.ofNanos(scenario.world().scheduler().nowNanos() - beganNanos);
    }

    private void startNext() {
        if (started < GROUPS) {
            var _ = createAll(started++).thenAccept(keys -> {
                created += keys.size();
                ended++;
                startNext();
            });
        }
    }

    private CompletableFuture<List<Key>> createAll(int group) {
        Map<Key, Mutation> puts = new LinkedHashMap<>();
        IntStream.range(0, KEYS).forEach(i -> puts.put(Key.of("key-" + group + "-" + i), put(group, i)));
        return scenario.machine(0).node().orElseThrow().createAll(puts, Call.within(Scenario.TIMEOUT));
    }

    private static Mutation put(int group, int index) {
        return new Mutation(new OpId(group + 1, index), Conditions.NONE,
                new Mutation.Effect.Put(Scenario.body("x"), null));
    }
}
