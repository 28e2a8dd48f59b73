package io.kadmos.simulation.scenarios;

import static io.kadmos.simulation.script.Facts.holds;

import java.time.Duration;
import java.util.List;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.RangePage;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.script.DidNotHappenError;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Scenario;
import io.kadmos.simulation.script.ScriptedScenario;

/** Pages from a bare majority (protocol.md R38), and from the summaries in the key index (protocol.md R39). */
public final class PageScenarios {

    private PageScenarios() {}

    /** A member that has missed the creation of a key lists it. */
    public static Ending creationMissedByTheGateway(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3),
                script -> mustList(script, 2, putWithoutTheLastMember(script)));
    }

    /** A member that has missed an overwrite of a key lists it. */
    public static Ending overwriteMissedByTheGateway(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            script.put(0, "old");
            script.within(Scenario.TIMEOUT, holds(2, "old"));
            Version latest = putWithoutTheLastMember(script);
            script.distance(Duration.ofMillis(1)); // lets the gateway's own response come first
            mustList(script, 2, latest);
        });
    }

    /** An overwritten key is listed when its row is in no cache. */
    public static Ending overwrittenAndEvicted(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3).withTinyCache(), script -> {
            script.put(0, "old");
            Version latest = script.put(0, "new");
            script.put(0, "another key", "evicts the row");
            mustList(script, 1, latest);
        });
    }

    private static Version putWithoutTheLastMember(ScriptedScenario script) {
        Partition cut = script.cut((from, to) -> from == 0 && to == 2);
        Version version = script.put(0, "new");
        script.crash(0); // ends the retransmissions of the ACCEPT
        script.heal(cut);
        script.boot(0);
        script.expect(holds(2, "new").not());
        return version;
    }

    private static void mustList(ScriptedScenario script, int through, Version version) {
        KeyRanges ranges = new KeyRanges(List.of(KeyRange.of(script.key(), "")));
        if (!(script.reply(script.machine(through).node().orElseThrow().list(ranges, 10,
                Call.within(Scenario.TIMEOUT))) instanceof RangePage page)) {
            throw new DidNotHappenError("node-" + through + " returns a page");
        }
        if (!page.keys().stream().map(RangePage.Found::version).toList().equals(List.of(version))) {
            script.contradict("node-" + through + " lists " + page + " after a write of " + version);
        }
    }
}
