package io.kadmos.simulation.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Gatherers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.load.OpenLoad.Tally;

/**
 * Operates a cluster of the largest supported size, with a CPU cost and a light load whose history is
 * checked. Prints the virtual time and the failed requests of each step.
 */
@Tag("long")
@Tag("search")
@Timeout(value = 2, unit = TimeUnit.HOURS)
class LargestClusterTest {

    static final int NODES = 250;

    /** About twice that of a real node. */
    private static final Duration COST = Duration.ofNanos(20_000);
    /** With all 4,096 slots, computing the targets on every node would make the test several times as long. */
    private static final int SLOT_BITS = 9;
    private static final int REQUESTS_PER_SECOND = 200;
    /** A rolling restart takes this many nodes of one zone at a time, so that it lasts minutes instead of an hour. */
    private static final int MAX_CONCURRENT_RESTARTS = 42;

    private final LoadedCluster nodes = new LoadedCluster(1, NODES - 1, SLOT_BITS);

    @Test
    void servesDuringABootstrapAJoinADrainARollingRestartAndTheLossOfAZone() {
        nodes.cost(COST);
        System.out.printf("all nodes are ready after %d s%n", nodes.untilReady());
        nodes.load().rate(REQUESTS_PER_SECOND);
        step("bootstrap", nodes::settle);
        step("join", () -> {
            nodes.cluster().boot(nodes.cluster().machine(NODES - 1));
            nodes.settle();
        });
        step("drain", this::drain);
        step("rolling restart", this::restartInTurns);
        step("loss of a zone", this::loseZone);
        nodes.finish();
    }

    private void drain() {
        Machine departing = nodes.cluster().machine(1);
        departing.drain(departing::crash);
        departing.depart();
        nodes.until("the drain ends", () -> !departing.isUp());
        nodes.settle();
    }

    private void restartInTurns() {
        for (int zone = 0; zone < LoadedCluster.ZONES; zone++) {
            nodes.zone(zone).stream().gather(Gatherers.windowFixed(MAX_CONCURRENT_RESTARTS)).forEach(machines -> {
                machines.forEach(machine -> machine.terminate(() -> nodes.cluster().boot(machine)));
                nodes.pass(1);
                nodes.untilReady();
            });
        }
    }

    private void loseZone() {
        nodes.zone(0).forEach(Machine::crash);
        nodes.pass(30);
    }

    private void step(String name, Runnable step) {
        long began = nodes.now();
        step.run();
        long seconds = nodes.now() - began;
        nodes.pass(LoadedCluster.DEADLINE_SECONDS);
        Tally requests = nodes.endedSince(began);
        System.out.printf("%s: %d s, %d of %d requests failed%n", name, seconds, requests.failed(), requests.sent());
        assertThat(requests).as(name).matches(Tally::isHealthy);
    }
}
