package io.kadmos.simulation.scenarios;

import static io.kadmos.simulation.scenarios.PolicyScenarios.CACHE;
import static io.kadmos.simulation.scenarios.PolicyScenarios.CALL;
import static io.kadmos.simulation.scenarios.PolicyScenarios.MARKED;
import static io.kadmos.simulation.scenarios.PolicyScenarios.YEAR;
import static io.kadmos.simulation.scenarios.PolicyScenarios.fill;
import static io.kadmos.simulation.scenarios.PolicyScenarios.node;
import static io.kadmos.simulation.scenarios.PolicyScenarios.put;
import static io.kadmos.simulation.scenarios.PolicyScenarios.read;
import static io.kadmos.simulation.scenarios.PolicyScenarios.rules;
import static io.kadmos.simulation.scenarios.PolicyScenarios.usage;
import static io.kadmos.simulation.scenarios.PolicyScenarios.useCache;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.PrefixUsage;
import io.kadmos.dht.register.PrefixRules;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Facts;
import io.kadmos.simulation.script.ScriptedScenario;

/** Tests usage, eviction and history (protocol.md P1 to P4). */
@Tag("long")
class PolicyTest {

    @Test
    void evictionAndHistoryLoseNothingInAnySeed() {
        assertThat(LongStream.rangeClosed(1, Long.getLong("policy.seeds", 6))).allSatisfy(seed -> {
            assertThat(PolicyScenarios.evictionBesideWrites(seed)).isEqualTo(Ending.HELD);
            assertThat(PolicyScenarios.historyWithCrashes(seed)).isEqualTo(Ending.HELD);
        });
    }

    @Test
    void countsAreExactAfterWritesDuringTheScanAndAfterAJoin() {
        run(scenario -> {
            fill(scenario, 0, 1_200);
            useCache(scenario, 0);
            for (int i = 0; i < 100; i++) {
                var _ = put(scenario, CACHE + i * 11 + "+", "a/b", null);
                scenario.delete(1, CACHE + i * 12);
            }
            scenario.boot(3);
            useCache(scenario, 0);
            scenario.pass(Duration.ofSeconds(10));
            scenario.within(ScriptedScenario.LONG, Facts.isSettled());
            // A node extrapolates each peer's count until it has refreshed that report, one peer every five seconds.
            scenario.pass(Duration.ofSeconds(17));
            assertThat(IntStream.range(0, 4).mapToObj(machine -> usage(scenario, machine)))
                    .containsOnly(new PrefixUsage(1_200, 1_200_000, 1_100_000));
        });
    }

    @Test
    void entriesThatAreReadRegularlySurviveChurn() {
        run(scenario -> {
            useCache(scenario, 100_000);
            fill(scenario, 0, 50);
            for (int next = 50; next < 450; next += 20) {
                for (int hot = 0; hot < 50; hot++) {
                    ReadOutcome hit = scenario.reply(
                            node(scenario, hot % 3).getFromCache(Key.of(CACHE + hot), Consistency.LINEARIZABLE, CALL));
                    assertThat(((Read) hit).value()).isPresent();
                }
                fill(scenario, next, next + 20);
                scenario.pass(Duration.ofSeconds(1));
            }
            scenario.pass(Duration.ofSeconds(2));
            assertThat(usage(scenario, 2).bytes()).isBetween(85_000L, 100_000L);
            assertThat(read(scenario, CACHE + 50)).isEmpty();
            assertThat(read(scenario, CACHE + 449)).isPresent();
        });
    }

    @Test
    void evictionPausesAndBothSidesSaySoWhilePoliciesDiffer() {
        run(scenario -> {
            fill(scenario, 0, 30);
            node(scenario, 0).replacePrefixRules(rules(10_000));
            node(scenario, 1).replacePrefixRules(rules(10_000));
            scenario.pass(Duration.ofSeconds(10));
            assertThat(usage(scenario, 0).keys()).isEqualTo(30);
            assertThat(scenario.reply(node(scenario, 0).usage()).differingNodes()).containsExactly("node-2");
            assertThat(scenario.reply(node(scenario, 2).usage()).differingNodes()).containsExactly("node-0", "node-1");
            scenario.crash(2);
            scenario.pass(Duration.ofSeconds(20));
            assertThat(usage(scenario, 0).keys()).isBetween(8L, 10L);
        });
    }

    @Test
    void aCacheShrinksOnlyUntilTheSmallestDiskHasItsReserveAgain() {
        run(scenario -> {
            useCache(scenario, 1L << 40);
            fill(scenario, 0, 300);
            assertThat(scenario.reply(node(scenario, 0).usage()).isLimitedByDisk()).isFalse();
            scenario.machine(2).disk().volume().leaveFree(1_000);
            scenario.pass(Duration.ofMillis(400));
            assertThat(scenario.reply(node(scenario, 0).usage()).isInReserve()).isTrue();
            scenario.pass(Duration.ofMinutes(2));
            assertThat(scenario.reply(node(scenario, 0).usage()).isInReserve()).isFalse();
            assertThat(usage(scenario, 0).keys()).isBetween(120L, 210L);
            assertThat(scenario.reply(node(scenario, 0).usage()).isLimitedByDisk()).isTrue();
        });
    }

    @Test
    void aCacheThatIsReadSurvivesTheChurnOfAnotherOnASmallDisk() {
        run(scenario -> {
            PrefixRules rules = new PrefixRules(1, new TreeMap<>(Map.of(CACHE, 1L << 40, "hot/", 1L << 40)), 0.15);
            IntStream.range(0, 3).forEach(machine -> node(scenario, machine).replacePrefixRules(rules));
            IntStream.range(0, 30).forEach(hot -> scenario.reply(put(scenario, "hot/" + hot, MARKED, YEAR)));
            fill(scenario, 0, 300);
            scenario.machine(2).disk().volume().leaveFree(100_000);

            for (int next = 300; next < 600; next += 10) {
                for (int hot = 0; hot < 30; hot++) {
                    ReadOutcome hit = scenario.reply(
                            node(scenario, hot % 3).getFromCache(Key.of("hot/" + hot), Consistency.LINEARIZABLE, CALL));
                    assertThat(((Read) hit).value()).as("hot/%d after %d writes", hot, next).isPresent();
                }
                fill(scenario, next, next + 10);
                scenario.pass(Duration.ofSeconds(4));
            }

            assertThat(usage(scenario, 0).keys()).isBetween(100L, 300L);
            assertThat(read(scenario, CACHE + 0)).isEmpty();
            assertThat(read(scenario, CACHE + 599)).isPresent();
        });
    }

    private static void run(Consumer<ScriptedScenario> steps) {
        assertThat(ScriptedScenario.run(SimulationOptions.calm(1, 3).withSpares(1, 3), steps)).isEqualTo(Ending.HELD);
    }
}
