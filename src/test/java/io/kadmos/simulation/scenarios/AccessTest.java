package io.kadmos.simulation.scenarios;

import static io.kadmos.simulation.checkers.AccessChecker.access;
import static io.kadmos.simulation.scenarios.AccessScenarios.inForce;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.record.AccessDocument;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.register.AccessOutcome;
import io.kadmos.dht.register.access.AccessRegisters;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.checkers.AccessChecker;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.SimulatedVolume;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Fact;
import io.kadmos.simulation.script.ScriptedScenario;

/** Tests that changes of the tokens and policies reach every node, whatever has happened to it. */
class AccessTest {

    private static final SimulationOptions THREE = SimulationOptions.calm(1, 3);

    @Test
    void aNodeObeysARevocationAfterItWasDownCutOffPausedOrReplaced() {
        assertThat(List.of(AccessScenarios.revokedWhileDown(1), AccessScenarios.revokedWhileCutOff(1),
                AccessScenarios.revokedBesideAMinority(1),
                AccessScenarios.missed(1, script -> script.freeze(2), script -> script.wake(2)),
                AccessScenarios.missed(1, script -> script.loseDisk(2), script -> script.boot(2))))
                .containsOnly(Ending.HELD);
    }

    @Test
    void aCopyIsStaleWhenOnlyTheWallClockHasAdvanced() {
        holds(THREE, (script, checker) -> {
            assertThat(access(script.machine(2)).isFresh()).isTrue();
            script.machine(2).stepClock(Duration.ofSeconds(4));

            assertThat(access(script.machine(2)).isFresh()).isFalse();
            assertThat(script.reply(checker.request(script.machine(2)))).isTrue();
        });
    }

    @Test
    void aClusterOfTheFirstVersionStoresPoliciesWithoutAnOptIn() {
        assertThat(ScriptedScenario.runFromBootstrap(THREE, script -> {
            List<String> violations = new ArrayList<>();
            AccessChecker checker = new AccessChecker(violations::add);
            script.cluster().nodes().pollAccess();
            script.cluster().nodes().releases().bootstrapWithFirstVersion();
            script.bootAll();
            script.untilReady();
            inForce(script, checker.edit(script.machine(0), "write-once"));
            script.loseDisk(2);
            script.boot(2);
            AccessScenarios.probe(script, checker, 2);

            assertThat(script.reply(checker.request(script.machine(2)))).isTrue();
            assertThat(violations).isEmpty();
        })).isEqualTo(Ending.HELD);
    }

    @Test
    void concurrentEditsLoseNoneWhenAWriterDiesMidway() {
        holds(THREE, (script, checker) -> {
            var _ = checker.edit(script.machine(2), "interrupted");
            script.slowNetwork(Duration.ofMillis(20));
            script.within(ScriptedScenario.LONG,
                    new Fact("the first register has the edit", _ -> !access(script.machine(2)).document().isEmpty()));
            script.crash(2);
            IntStream.range(0, 8).mapToObj(i -> checker.edit(script.machine(i % 2), "edit" + i)).toList()
                    .forEach(edit -> inForce(script, edit));
            script.boot(2);
            AccessScenarios.probe(script, checker, 2);

            assertThat(access(script.machine(2)).document().content()).containsOnlyOnce("interrupted");
        });
    }

    @Test
    void theRetryOfAVisibleRevocationWaitsToo() {
        holds(THREE, (script, checker) -> {
            script.isolate(2);
            var _ = checker.revoke(script.machine(0), 1);
            script.pass(Duration.ofMillis(500));
            assertThat(script.reply(access(script.machine(1)).readReachable()).revoked()).hasSize(1);
            inForce(script, checker.revoke(script.machine(1), 1));

            assertThat(script.reply(checker.request(script.machine(2)))).isFalse();
        });
    }

    @Test
    void revokesWhenAllDisksHaveReachedTheirReserve() {
        holds(THREE, (script, checker) -> {
            inForce(script, checker.edit(script.machine(0), "x".repeat(4_000)));
            script.cluster().present()
                    .forEach(machine -> machine.disk().volume().leaveFree(-SimulatedVolume.MARGIN_BYTES));
            script.pass(Duration.ofSeconds(5));

            inForce(script, checker.revoke(script.machine(0), 1));
            assertThat(script.reply(checker.request(script.machine(2)))).isTrue();
        });
    }

    @Test
    void theLargestDocumentRejectsAnAdditionButNotARevocation() {
        holds(THREE, (script, checker) -> {
            inForce(script, checker.edit(script.machine(0), " ".repeat(AccessDocument.MAX_EDITED_BYTES - 20)));

            assertThat(script.reply(checker.edit(script.machine(1), "one more"))).isEqualTo(AccessOutcome.TOO_LARGE);
            inForce(script, checker.revoke(script.machine(1), 1));
            assertThat(script.reply(checker.request(script.machine(2)))).isTrue();
        });
    }

    @Test
    void aLoneSurvivorRestartsWithItsSavedCopyWhichIsNotFresh() {
        holds(THREE, (script, checker) -> {
            inForce(script, checker.revoke(script.machine(0), 1));
            script.crash(0, 1, 2);
            script.boot(2);
            script.pass(Duration.ofSeconds(1));

            assertThat(access(script.machine(2)).document().revoked()).hasSize(1);
            assertThat(script.reply(checker.request(script.machine(2)))).isFalse();
        });
    }

    @Test
    void aNodeWithAnEmptyDiskObeysALoneSurvivorButNeitherIsFreshNorKeepsThatDocument() {
        holds(THREE, (script, checker) -> {
            inForce(script, checker.edit(script.machine(0), "x".repeat(4_000)));
            inForce(script, checker.revoke(script.machine(0), 1));
            script.loseDisk(1);
            script.loseDisk(2);
            script.boot(1, 2);
            script.pass(Duration.ofSeconds(10));
            var emptied = access(script.machine(1));

            assertThat(script.reply(emptied.askSurvivors())).isTrue();

            assertThat(emptied.inForce()).isEqualTo(access(script.machine(0)).document());
            assertThat(emptied.document()).isEqualTo(AccessDocument.EMPTY);
            assertThat(script.reply(checker.request(script.machine(1)))).isFalse();
        });
    }

    @Test
    void aNodeReadsOneHeaderPerSecondHoweverManyRequestsItServes() {
        holds(THREE, (script, checker) -> {
            inForce(script, checker.edit(script.machine(0), "x".repeat(4_000)));
            script.pass(Duration.ofSeconds(20));
            List<NodeEvent> events = new ArrayList<>();
            script.cluster().nodes().onEvent(events::add);
            AccessScenarios.probe(script, checker, 0);

            // In each of two seconds, each of three nodes asks itself and one other member.
            assertThat(events).filteredOn(event -> event instanceof NodeEvent.CallEnded(var type, _, _)
                    && List.of("query", "prepare").contains(type)).hasSizeBetween(6, 12);
        });
    }

    @Test
    void servesRevokesAndRecoversWithoutTheFirstRegister() {
        loseTheFirstRegister(9);
    }

    @Test
    @Tag("long")
    @Tag("extended")
    void servesRevokesAndRecoversWithoutTheFirstRegisterAmongAHundredNodes() {
        loseTheFirstRegister(100);
    }

    private static void loseTheFirstRegister(int machines) {
        holds(SimulationOptions.calm(1, machines), (script, checker) -> {
            inForce(script, checker.edit(script.machine(0), "before"));
            List<Machine> lost = script.cluster().members(AccessRegisters.KEYS.getFirst());
            lost.forEach(Machine::crash);
            lost.forEach(Machine::depart);
            List<Machine> others = script.cluster().present();
            Machine gateway = others.getFirst();
            var revocation = checker.revoke(gateway, 1);
            var edit = checker.edit(gateway, "during");
            for (int second = 0; second < 15; second++) {
                others.stream().map(checker::request).toList().forEach(each -> assertThat(script.reply(each)).isTrue());
                script.pass(Duration.ofSeconds(1));
            }
            assertThat(revocation).isCompletedWithValue(AccessOutcome.UNKNOWN);
            assertThat(edit).isCompletedWithValue(AccessOutcome.NOT_APPLIED);
            assertThat(others).allMatch(machine -> access(machine).document().revoked().size() == 1);

            RecoveryScenarios.recover(script, gateway.index(),
                    lost.stream().map(Machine::member).collect(Collectors.toSet()));
            inForce(script, access(gateway).repair());

            assertThat(AccessRegisters.KEYS).allSatisfy(key -> assertThat(script.cluster().members(key).stream()
                    .flatMap(member -> script.cluster().durable(member, key).stream()).map(row -> row.body().value()))
                    .contains(Bytes.wrap(access(gateway).document().encode())));
            inForce(script, checker.edit(gateway, "after"));
            assertThat(script.reply(checker.request(others.getLast()))).isTrue();
        });
    }

    private static void holds(SimulationOptions options, BiConsumer<ScriptedScenario, AccessChecker> steps) {
        assertThat(AccessScenarios.run(options, steps)).isEqualTo(Ending.HELD);
    }
}
