package io.kadmos.simulation.scenarios;

import static io.kadmos.simulation.scenarios.DiskSpaceScenarios.GRACE;
import static io.kadmos.simulation.scenarios.LargeValueScenarios.UNTIL_COLLECTED;
import static io.kadmos.simulation.scenarios.LargeValueScenarios.VALUE;
import static io.kadmos.simulation.scenarios.LargeValueScenarios.isCollected;
import static io.kadmos.simulation.scenarios.LargeValueScenarios.node;
import static io.kadmos.simulation.scenarios.LargeValueScenarios.store;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.BackgroundTask;
import io.kadmos.dht.node.Measurements;
import io.kadmos.dht.node.NodeStatus;
import io.kadmos.dht.node.Readiness;
import io.kadmos.dht.register.FailureCause;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.runtime.SimulatedVolume;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Facts;
import io.kadmos.simulation.script.ScriptedScenario;

/** Tests that background work keeps up with clients, and what happens when space is short (protocol.md S1 to S3). */
@Tag("long")
class DiskSpaceTest {

    @ParameterizedTest
    @CsvSource({"5, 16", "3, 100"})
    void garbageStaysBoundedWhileClientsNeverPause(int machines, int clients) {
        assertThat(DiskSpaceScenarios.sustainedUploads(SimulationOptions.calm(1, machines), clients))
                .isEqualTo(Ending.HELD);
    }

    @Test
    void aWriteWaitsForGarbageWhichIsFreedBeforeTheGracePeriodEnds() {
        run(scenario -> {
            store(scenario, 1);
            scenario.delete(0);
            scenario.pass(Duration.ofMillis(200));
            scenario.machine(2).disk().volume().leaveFree(0);
            scenario.mustPut(2, "fits", GRACE.dividedBy(2));
        });
    }

    @Test
    void aSmallWriteDoesNotWaitIfOnlyGarbageIsAboveTheWatermark() {
        run(scenario -> {
            store(scenario, 1);
            scenario.delete(0);
            scenario.pass(Duration.ofMillis(200));
            scenario.machine(2).disk().volume().aboveWatermarkBy(VALUE.length() / 2);
            scenario.mustPut(2, "fits", Duration.ofMillis(100));
        });
    }

    @Test
    void aRestartedNodeFreesWhatWasCollectedWhileItWasDown() {
        run(scenario -> {
            store(scenario, 1);
            scenario.pass(Duration.ofSeconds(1));
            scenario.crash(2);
            scenario.delete(0);
            scenario.pass(UNTIL_COLLECTED);
            scenario.boot(2);
            scenario.within(ScriptedScenario.LONG, Facts.isReady(2));
            scenario.within(GRACE, isCollected());
        });
    }

    @Test
    void aFullMemberRejectsWritesThroughEveryGatewayAndIsShownByAll() {
        run(scenario -> {
            for (int full = 0; full < 3; full++) {
                scenario.machine(full).disk().full(true);
                scenario.pass(Duration.ofSeconds(1));
                assertThat(scenario.reply(scenario.beginPut(0, "value").outcome()))
                        .isEqualTo(new NotApplied(new FailureCause.AboveWatermark(List.of("node-" + full))));
                assertThat(scenario.reply(node(scenario, 0).status()).nodes())
                        .filteredOn(peer -> peer.storage().orElseThrow().isFull()).map(NodeStatus.Peer::name)
                        .containsExactly("node-" + full);
                scenario.machine(full).disk().full(false);
            }
        });
    }

    @Test
    void aNodeWithinItsReserveRestartsCollectsAndDrains() {
        run(scenario -> {
            store(scenario, 1);
            scenario.put(0, "kept", VALUE);
            scenario.machine(2).disk().volume().leaveFree(-SimulatedVolume.RESERVE_BYTES / 2);
            scenario.restart(2);
            scenario.within(ScriptedScenario.LONG, Facts.says(2, Readiness.Reason.STORAGE_FULL));
            scenario.delete(2);
            scenario.within(UNTIL_COLLECTED, isCollected());
            scenario.drain(2);
            scenario.within(ScriptedScenario.LONG, Facts.hasLeft(2));
        });
    }

    @Test
    void deletesOfKeysThatNeverExistedLeaveTheReserveFree() {
        run(scenario -> {
            scenario.put(0, "value");
            SimulatedVolume volume = scenario.machine(2).disk().volume();
            volume.leaveFree(-SimulatedVolume.RESERVE_BYTES / 2);

            for (int i = 0; i < 100; i++) {
                scenario.delete(0, "k".repeat(400) + i);
            }
            scenario.delete(0);
            scenario.pass(Duration.ofSeconds(10));

            assertThat(volume.refusedWrites()).isZero();
            assertThat(scenario.cluster().durable(scenario.machine(2), Key.of(scenario.key())))
                    .hasValueSatisfying(record -> assertThat(record.header().tombstone()).isTrue());
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theScrubRepairsAValueThatNobodyReads(boolean isCached) {
        run(scenario -> {
            scenario.put(0, VALUE);
            scenario.pass(Duration.ofSeconds(1));
            scenario.machine(1).disk().lose(RowName::isBody);
            if (!isCached) {
                scenario.restart(1);
            }
            Instant corrupted = scenario.wallTime(1);
            scenario.expect(Facts.isCorrupt(1));
            scenario.pass(Duration.ofSeconds(15));
            scenario.expect(Facts.holds(1, VALUE));
            assertThat(maintenance(scenario, 1).lastScrub()).isAfter(corrupted);
        });
    }

    @Test
    void tasksWithoutAQuorumAreReportedAsStalledUntilTheyResume() {
        run(scenario -> {
            store(scenario, 1);
            scenario.lease(0, "expires", Duration.ofSeconds(2));
            scenario.crash(1, 2);
            scenario.pass(Duration.ofMinutes(4));
            assertThat(maintenance(scenario, 0).stalled()).contains(BackgroundTask.CHUNK_COLLECTION);
            scenario.boot(1, 2);
            scenario.pass(Duration.ofMinutes(2));
            assertThat(maintenance(scenario, 0).stalled()).isEmpty();
        });
    }

    private static Measurements.Maintenance maintenance(ScriptedScenario scenario, int machine) {
        return scenario.reply(node(scenario, machine).measurements()).maintenance();
    }

    private static void run(Consumer<ScriptedScenario> steps) {
        assertThat(ScriptedScenario.run(SimulationOptions.calm(1, 3), steps)).isEqualTo(Ending.HELD);
    }
}
