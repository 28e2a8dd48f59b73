package io.kadmos.simulation.scenarios;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.kadmos.dht.register.AccessOutcome;
import io.kadmos.dht.register.access.AccessRegisters;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.checkers.AccessChecker;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Fact;
import io.kadmos.simulation.script.ScriptedScenario;

/** Scripted scenarios in which a node misses a change of the tokens and policies (protocol.md D2, D3). */
public final class AccessScenarios {

    private AccessScenarios() {}

    /** A node is down during a revocation, and has saved an earlier document. */
    public static Ending revokedWhileDown(long seed) {
        return missed(seed, script -> script.crash(2), script -> script.boot(2));
    }

    /** A node is cut off just before a revocation. */
    public static Ending revokedWhileCutOff(long seed) {
        return missed(seed, script -> script.isolate(2), ScriptedScenario::calm);
    }

    static Ending missed(long seed, Consumer<ScriptedScenario> leave, Consumer<ScriptedScenario> comeBack) {
        return run(SimulationOptions.calm(seed, 3), (script, checker) -> {
            inForce(script, checker.edit(script.machine(0), "token"));
            script.pass(Duration.ofSeconds(2));
            leave.accept(script);
            inForce(script, checker.revoke(script.machine(0), 1));
            probe(script, checker, 2);
            comeBack.accept(script);
            probe(script, checker, 2);
            script.expect(new Fact("node-2 serves again", _ -> script.reply(checker.request(script.machine(2)))));
        });
    }

    /** Two nodes are cut off with the quorum of a few registers, so they keep serving. */
    public static Ending revokedBesideAMinority(long seed) {
        return run(SimulationOptions.calm(seed, 5), (script, checker) -> {
            List<Integer> minority = script.cluster().members(AccessRegisters.KEYS.getLast()).stream().limit(2)
                    .map(Machine::index).toList();
            script.cut((from, to) -> minority.contains(from) != minority.contains(to));
            int other = IntStream.range(0, 5).filter(index -> !minority.contains(index)).findFirst().orElseThrow();
            script.reply(checker.revoke(script.machine(other), 1));
            script.expect(new Fact("the minority serves",
                    _ -> script.reply(checker.request(script.machine(minority.getFirst())))));
            script.calm();
            script.within(ScriptedScenario.LONG, new Fact("the revocation spreads",
                    _ -> AccessChecker.agree(script.cluster().present())));
        });
    }

    /** Runs a scenario on a ready cluster whose nodes poll. */
    static Ending run(SimulationOptions options, BiConsumer<ScriptedScenario, AccessChecker> steps) {
        return ScriptedScenario.runFromBootstrap(options, script -> {
            List<String> violations = new ArrayList<>();
            script.cluster().nodes().pollAccess();
            script.bootAll();
            script.untilReady();
            script.pass(Duration.ofSeconds(2));
            steps.accept(script, new AccessChecker(violations::add));
            violations.forEach(script::contradict);
        });
    }

    static void inForce(ScriptedScenario script, CompletableFuture<AccessOutcome> change) {
        AccessOutcome outcome = script.reply(change);
        script.expect(new Fact("the change succeeds: " + outcome, _ -> outcome == AccessOutcome.IN_FORCE));
    }

    /** Sends a request to a machine every millisecond for two seconds. */
    static void probe(ScriptedScenario script, AccessChecker checker, int machine) {
        for (int i = 0; i < 2_000; i++) {
            if (script.machine(machine).isUp()) {
                var _ = checker.request(script.machine(machine));
            }
            script.pass(Duration.ofMillis(1));
        }
    }
}
