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
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.register.ChunkOutcome;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.checkers.ReplicaInvariants;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Facts;
import io.kadmos.simulation.script.Scenario;
import io.kadmos.simulation.script.ScriptedScenario;

/** Uploads, downloads and the collection of chunks in a simulated cluster (protocol.md L1 to L6). */
class LargeValueTest {

    private static final Call CALL = Call.within(Scenario.TIMEOUT);

    @Test
    void anUploadWhoseGatewayCrashesLeavesTheOldValueAndIsCollected() {
        run(story -> {
            story.put(0, "old");
            send(story, open(story, 0));
            story.crash(0);
            assertThat(story.cluster().chunks().garbage()).hasSize(1);
            story.within(UNTIL_COLLECTED, isCollected());
            story.mustRead(1, "old");
        });
    }

    @Test
    void aRetryReturnsTheFirstVersionAndItsChunksAreCollected() {
        run(story -> {
            Written first = (Written) story.reply(commit(send(story, open(story, 0)), 7));
            Manifest stored = existingManifest(story, 0);
            Written retry = (Written) story.reply(commit(send(story, open(story, 1)), 7));
            assertThat(retry.applied().version()).isEqualTo(first.applied().version());
            story.within(UNTIL_COLLECTED, isCollected());
            mustDownload(story, node(story, 2).download(existingManifest(story, 2)), stored);
        });
    }

    @Test
    void aReplacedValueIsReportedAsReclaimableUntilItIsCollected() {
        run(story -> {
            Manifest stored = store(story, 1);
            story.pass(Duration.ofSeconds(2));
            assertThat(reclaimable(story)).isZero();
            story.put(0, "small");
            story.pass(Duration.ofSeconds(3));
            assertThat(reclaimable(story)).isGreaterThanOrEqualTo(stored.length());
            story.pass(UNTIL_COLLECTED);
            assertThat(reclaimable(story)).isZero();
            assertThat(story.reply(node(story, 0).download(stored).chunk(0, CALL)))
                    .isEqualTo(new ChunkOutcome.Missing());
        });
    }

    @Test
    void fullDisksRejectUploadsButStillCollect() {
        run(story -> {
            store(story, 1);
            story.cluster().machines().forEach(machine -> machine.disk().full(true));
            assertThat(story.reply(node(story, 0).upload(Key.of("other")).open(CALL)))
                    .contains(new NotApplied(NotApplied.Reason.STORAGE_FULL));
            story.delete(0);
            story.within(UNTIL_COLLECTED, isCollected());
        });
    }

    @Test
    void aValueSurvivesTheReplacementOfEveryNodeAndDownloadsRewriteNoChunk() {
        assertThat(ScriptedScenario.run(SimulationOptions.calm(1, 3).withSpares(3, 3), story -> {
            Manifest stored = store(story, 1);
            for (int machine = 0; machine < 3; machine++) {
                story.boot(machine + 3);
                story.within(ScriptedScenario.LONG, Facts.isReady(machine + 3));
                story.drain(machine);
                story.within(ScriptedScenario.LONG, Facts.hasLeft(machine));
            }
            Key chunk = stored.upload().chunkKey(0);
            List<ReplicaInvariants.Durable> before = story.cluster().durable(chunk);
            mustDownload(story, node(story, 4).download(existingManifest(story, 4)), stored);
            assertThat(story.cluster().durable(chunk).getFirst()).isEqualTo(before.getFirst());
        })).isEqualTo(Ending.HELD);
    }

    @Test
    void aSlotThatShrinksToOneCopyKeepsAValueThatIsSilentlyCorruptThere() {
        run(story -> {
            story.put(0, LargeValueScenarios.VALUE);
            story.pass(Duration.ofSeconds(1));
            story.crash(2);
            story.machine(2).disk().loseBodies();
            story.boot(2);
            story.within(ScriptedScenario.LONG, Facts.isReady(2));
            for (int leaving = 0; leaving < 2; leaving++) {
                story.drain(leaving);
                story.within(ScriptedScenario.LONG, Facts.hasLeft(leaving));
            }
            story.mustRead(2, LargeValueScenarios.VALUE);
        });
    }

    private static long reclaimable(ScriptedScenario story) {
        return story.reply(node(story, 1).measurements()).maintenance().storage().reclaimableBytes();
    }

    private static void run(Consumer<ScriptedScenario> steps) {
        assertThat(ScriptedScenario.run(SimulationOptions.calm(1, 3), steps)).isEqualTo(Ending.HELD);
    }
}
