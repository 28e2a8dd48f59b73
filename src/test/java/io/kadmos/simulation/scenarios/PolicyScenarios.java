package io.kadmos.simulation.scenarios;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.PrefixUsage;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.ArchivingWrite;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.PrefixRules;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Fact;
import io.kadmos.simulation.script.Scenario;
import io.kadmos.simulation.script.ScriptedScenario;

/** Scripted scenarios about eviction and history (protocol.md P2, P4). */
public final class PolicyScenarios {

    static final String CACHE = "cache/";
    static final String MARKED = "a/b;kadmos-cache=1";
    static final Duration YEAR = Duration.ofDays(365);
    static final Call CALL = Call.within(Duration.ofSeconds(5));

    private PolicyScenarios() {}

    /** A cache is far above its size, while clients replace its entries with values that must stay. */
    public static Ending evictionBesideWrites(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3 + (int) (seed % 3)), scenario -> {
            List<String> kept = new ArrayList<>(List.of("other", CACHE + "permanent", CACHE + "earlier"));
            scenario.reply(put(scenario, kept.get(0), MARKED, YEAR));
            scenario.reply(put(scenario, kept.get(1), MARKED, null));
            scenario.reply(put(scenario, kept.get(2), "a/b", YEAR));
            fill(scenario, 0, 200);
            scenario.slowNetwork(Duration.ofMillis(30));
            useCache(scenario, 10_000);
            for (int i = 0; i < 150; i++) {
                String key = CACHE + i;
                var _ = put(scenario, key, "a/b", null)
                        .thenApply(outcome -> outcome instanceof Written && kept.add(key));
                scenario.pass(Duration.ofMillis(10));
            }
            scenario.crash(1);
            fill(scenario, 200, 230);
            scenario.boot(1);
            useCache(scenario, 10_000);
            scenario.pass(Duration.ofSeconds(25));
            kept.stream().filter(key -> read(scenario, key).isEmpty())
                    .forEach(key -> scenario.contradict(key + " was evicted"));
            if (usage(scenario, 0).evictableBytes() > 10_000) {
                scenario.contradict("the cache stays above its size: " + usage(scenario, 0));
            }
        });
    }

    /** Clients replace one key through nodes that crash. Every acknowledged value must be current or archived. */
    public static Ending historyWithCrashes(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), scenario -> {
            RandomGenerator random = new SplittableRandom(seed);
            List<Version> acknowledged = new ArrayList<>();
            scenario.slowNetwork(Duration.ofMillis(10));
            for (int round = 0; round < 15; round++) {
                for (int client = 0; client < 3; client++) {
                    new ArchivingWrite(new Steps(node(scenario, client), random), Conditions.NONE, outcome -> {
                        if (outcome instanceof Written written) {
                            acknowledged.add(written.applied().version());
                        }
                    }).start(8);
                }
                scenario.pass(Duration.ofMillis(random.nextInt(250)));
                scenario.crash(round % 3);
                scenario.boot(round % 3);
                scenario.pass(Duration.ofSeconds(6));
            }
            scenario.expect(new Fact("most writes succeeded", _ -> acknowledged.size() > 15));
            acknowledged.remove(read(scenario, "state").orElseThrow().version());
            acknowledged.stream().filter(version -> read(scenario, "history/" + version.text()).isEmpty())
                    .forEach(version -> scenario.contradict(version + " was replaced without a copy"));
        });
    }

    private record Steps(Node node, RandomGenerator random) implements ArchivingWrite.Steps {

        @Override
        public void read(Consumer<ReadOutcome> done) {
            var _ = node.get(Key.of("state"), Consistency.LINEARIZABLE, CALL).thenAccept(done);
        }

        @Override
        public void archive(Read.Value value, Consumer<WriteOutcome> done) {
            store("history/" + value.version().text(), value.body(), Conditions.NONE, done);
        }

        @Override
        public void write(Conditions conditions, Consumer<WriteOutcome> done) {
            store("state", Scenario.body("value " + random.nextLong()), conditions, done);
        }

        private void store(String key, Body body, Conditions conditions, Consumer<WriteOutcome> done) {
            Mutation put = new Mutation(OpId.once(random.nextLong()), conditions, new Mutation.Effect.Put(body, null));
            var _ = node.write(Key.of(key), put, CALL).thenAccept(done);
        }
    }

    static void useCache(ScriptedScenario scenario, long size) {
        scenario.cluster().machines()
                .forEach(machine -> machine.node().ifPresent(node -> node.replacePrefixRules(rules(size))));
    }

    static PrefixRules rules(long size) {
        return new PrefixRules(size + 1, new TreeMap<>(Map.of(CACHE, size)), 0.15);
    }

    static void fill(ScriptedScenario scenario, int from, int to) {
        for (int i = from; i < to; i++) {
            WriteOutcome outcome = scenario.reply(put(scenario, CACHE + i, MARKED, YEAR));
            scenario.expect(new Fact("an entry was written: " + outcome, _ -> outcome instanceof Written));
        }
    }

    /** Writes a value that counts for 1,000 bytes. */
    static CompletableFuture<WriteOutcome> put(ScriptedScenario scenario, String key, String type,
            @Nullable Duration timeToLive) {
        Body body = new Body(type, Bytes.wrap(new byte[1_000 - PrefixUsage.ROW_BYTES - key.length()]));
        OpId op = OpId.once(Key.of(key + scenario.wallTime(0)).id().high());
        return node(scenario, 0).write(Key.of(key),
                new Mutation(op, Conditions.NONE, new Mutation.Effect.Put(body, timeToLive)), CALL);
    }

    static Optional<Read.Value> read(ScriptedScenario scenario, String key) {
        return ((Read) scenario.reply(node(scenario, 0).get(Key.of(key), Consistency.LINEARIZABLE, CALL))).value();
    }

    static PrefixUsage usage(ScriptedScenario scenario, int machine) {
        return Objects.requireNonNull(scenario.reply(node(scenario, machine).usage()).prefixes().get(CACHE));
    }

    static Node node(ScriptedScenario scenario, int machine) {
        return scenario.machine(machine).node().orElseThrow();
    }
}
