package io.kadmos.simulation.scenarios;

import static io.kadmos.simulation.scenarios.LargeValueScenarios.UNTIL_COLLECTED;
import static io.kadmos.simulation.scenarios.LargeValueScenarios.commit;
import static io.kadmos.simulation.scenarios.LargeValueScenarios.existingManifest;
import static io.kadmos.simulation.scenarios.LargeValueScenarios.isCollected;
import static io.kadmos.simulation.scenarios.LargeValueScenarios.mustDownload;
import static io.kadmos.simulation.scenarios.LargeValueScenarios.node;
import static io.kadmos.simulation.scenarios.LargeValueScenarios.open;
import static io.kadmos.simulation.scenarios.LargeValueScenarios.send;
import static io.kadmos.simulation.scenarios.LargeValueScenarios.store;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.register.ChunkOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.checkers.ReplicaInvariants;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Facts;
import io.kadmos.simulation.script.Scenario;
import io.kadmos.simulation.script.ScriptedScenario;

/** Uploads, downloads and the collection of chunks in a simulated cluster (protocol.md L1 to L6). */
@Tag("long")
class LargeValueTest {

    private static final Call CALL = Call.within(Scenario.TIMEOUT);

    @Test
    void anUploadWhoseGatewayCrashesLeavesTheOldValueAndIsCollected() {
        run(script -> {
            script.put(0, "old");
            send(script, open(script, 0));
            script.crash(0);
            assertThat(script.cluster().chunks().garbage()).hasSize(1);
            script.within(UNTIL_COLLECTED, isCollected());
            script.mustRead(1, "old");
        });
    }

    @Test
    void aRetryReturnsTheFirstVersionAndItsChunksAreCollected() {
        run(script -> {
            Written first = (Written) script.reply(commit(send(script, open(script, 0)), 7));
            Manifest stored = existingManifest(script, 0);
            Written retry = (Written) script.reply(commit(send(script, open(script, 1)), 7));
            assertThat(retry.applied().version()).isEqualTo(first.applied().version());
            script.within(UNTIL_COLLECTED, isCollected());
            mustDownload(script, node(script, 2).download(existingManifest(script, 2)), stored);
        });
    }

    @Test
    void aReplacedValueIsReportedAsReclaimableUntilItIsCollected() {
        run(script -> {
            Manifest stored = store(script, 1);
            script.pass(Duration.ofSeconds(2));
            assertThat(reclaimable(script)).isZero();
            script.put(0, "small");
            script.pass(Duration.ofSeconds(3));
            assertThat(reclaimable(script)).isGreaterThanOrEqualTo(stored.length());
            script.pass(UNTIL_COLLECTED);
            assertThat(reclaimable(script)).isZero();
            assertThat(script.reply(node(script, 0).download(stored).chunk(0, CALL)))
                    .isEqualTo(new ChunkOutcome.Missing());
        });
    }

    @Test
    void fullDisksRejectUploadsButStillCollect() {
        run(script -> {
            store(script, 1);
            script.cluster().machines().forEach(machine -> machine.disk().full(true));
            assertThat(script.reply(node(script, 0).upload(Key.of("other")).open(CALL)))
                    .hasValueSatisfying(refusal -> assertThat(refusal.reason().isStorageFull()).isTrue());
            script.delete(0);
            script.within(UNTIL_COLLECTED, isCollected());
        });
    }

    @Test
    void aValueSurvivesTheReplacementOfEveryNodeAndDownloadsRewriteNoChunk() {
        assertThat(ScriptedScenario.run(SimulationOptions.calm(1, 3).withSpares(3, 3), script -> {
            Manifest stored = store(script, 1);
            for (int machine = 0; machine < 3; machine++) {
                script.boot(machine + 3);
                script.within(ScriptedScenario.LONG, Facts.isReady(machine + 3));
                script.drain(machine);
                script.within(ScriptedScenario.LONG, Facts.hasLeft(machine));
            }
            Key chunk = stored.upload().chunkKey(0);
            List<ReplicaInvariants.Durable> before = script.cluster().durable(chunk);
            mustDownload(script, node(script, 4).download(existingManifest(script, 4)), stored);
            assertThat(script.cluster().durable(chunk).getFirst()).isEqualTo(before.getFirst());
        })).isEqualTo(Ending.HELD);
    }

    @Test
    void aSlotThatShrinksToOneCopyKeepsAValueThatIsSilentlyCorruptThere() {
        run(script -> {
            script.put(0, LargeValueScenarios.VALUE);
            script.pass(Duration.ofSeconds(1));
            script.crash(2);
            script.machine(2).disk().lose(RowName::isBody);
            script.boot(2);
            script.within(ScriptedScenario.LONG, Facts.isReady(2));
            for (int leaving = 0; leaving < 2; leaving++) {
                script.drain(leaving);
                script.within(ScriptedScenario.LONG, Facts.hasLeft(leaving));
            }
            script.mustRead(2, LargeValueScenarios.VALUE);
        });
    }

    private static long reclaimable(ScriptedScenario script) {
        return script.reply(node(script, 1).measurements()).maintenance().storage().reclaimableBytes();
    }

    private static void run(Consumer<ScriptedScenario> steps) {
        assertThat(ScriptedScenario.run(SimulationOptions.calm(1, 3), steps)).isEqualTo(Ending.HELD);
    }
}
