package io.kadmos.simulation.load;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;

import io.kadmos.dht.slot.SlotSettings;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.cluster.Topology;
import io.kadmos.simulation.load.OpenLoad.Tally;
import io.kadmos.simulation.script.DidNotHappenError;
import io.kadmos.simulation.script.FoundError;
import io.kadmos.simulation.script.Scenario;

/**
 * A cluster in three zones with the intervals of production, a CPU cost and an {@link OpenLoad}. Time passes in whole
 * seconds. The cost is far above that of a real node, so that a few hundred requests per second saturate a node and the
 * simulation stays cheap.
 */
final class LoadedCluster {

    /** The CPU time of a datagram, a served request or a call. */
    static final Duration COST = Duration.ofNanos(500_000);
    /**
     * The requests in progress per node: as many as a real node's port starts at a time. That is up to a second of work
     * here, far longer than {@code kadmos.http.max-in-flight} requests take on a real node.
     */
    static final int MAX_IN_FLIGHT = 128;

    static final int ZONES = 3;
    static final int DEADLINE_SECONDS = 2;

    private static final int COPIES = 3;
    private static final int RAMP_STEPS = 10;
    private static final int SETTLING_STEP_SECONDS = 5;
    private static final int MAX_SETTLING_SECONDS = 900;

    private final Scenario scenario;
    private final OpenLoad load;

    /** Boots the machines, and keeps one spare. Computing takes no time until {@link #cost} is called. */
    LoadedCluster(long seed, int machines, int slotBits) {
        scenario = Scenario.beforeBootstrap(SimulationOptions.calm(seed, machines).withSpares(1, COPIES)
                .withSlotBits(slotBits).with(Topology.THREE_ZONES));
        cluster().nodes().useProductionIntervals(SlotSettings.DEFAULT.replaceAfter());
        load = new OpenLoad(scenario.world(), cluster());
        cluster().bootAll();
    }

    /** A cluster whose slots have come to rest, and whose nodes are charged {@link #COST}. */
    static LoadedCluster settled(long seed, int machines, int slotBits) {
        LoadedCluster nodes = new LoadedCluster(seed, machines, slotBits);
        nodes.settle();
        nodes.cost(COST);
        return nodes;
    }

    Cluster cluster() {
        return scenario.cluster();
    }

    OpenLoad load() {
        return load;
    }

    /** The machines of a zone. */
    List<Machine> zone(int zone) {
        return cluster().present().stream().filter(machine -> machine.index() % ZONES == zone).toList();
    }

    void cost(Duration each) {
        cluster().machines().forEach(machine -> machine.cpu().cost(each));
    }

    /** The simulated time in seconds. */
    long now() {
        return Duration.ofNanos(scenario.world().scheduler().nowNanos()).toSeconds();
    }

    /** Lets time pass, and fails if an invariant is violated. */
    void pass(int seconds) {
        scenario.pass(Duration.ofSeconds(seconds));
        failOnFindings();
    }

    /** Waits until a condition holds, and returns the seconds that this took. */
    long until(String what, BooleanSupplier holds) {
        long began = now();
        while (!holds.getAsBoolean()) {
            if (now() - began > MAX_SETTLING_SECONDS) {
                throw new DidNotHappenError(what);
            }
            pass(1);
        }
        return now() - began;
    }

    long untilReady() {
        return until("all nodes are ready", () -> cluster().present().stream().allMatch(Machine::isReady));
    }

    /** Waits until every slot is on the nodes where it belongs, and returns the seconds that this took. */
    long settle() {
        long began = now();
        do {
            if (now() - began > MAX_SETTLING_SECONDS) {
                throw new DidNotHappenError("the slots come to rest");
            }
            pass(SETTLING_STEP_SECONDS);
        } while (!cluster().isSettled());
        return now() - began;
    }

    /** The requests since a time, without the most recent ones, which may still succeed. */
    Tally endedSince(long second) {
        return load.sentBetween(second, now() - DEADLINE_SECONDS);
    }

    /**
     * Waits until 99% of the requests have succeeded in each of five consecutive seconds, and returns the time from now
     * to the first of these seconds. Returns empty if that would exceed the limit.
     */
    OptionalInt secondsToRecover(int limit) {
        long began = now();
        pass(DEADLINE_SECONDS);
        int recovered = 0;
        for (int second = 0; second < recovered + 5; second++) {
            pass(1);
            if (!load.isHealthy(load.sentBetween(began + second, began + second + 1))) {
                recovered = second + 1;
            }
            if (recovered > limit) {
                return OptionalInt.empty();
            }
        }
        return OptionalInt.of(recovered);
    }

    /**
     * Whether the cluster sustains a rate: after two seconds to adapt, it completes 99% as many requests in four
     * seconds as it receives. A growing queue therefore counts as a failure before its requests reach their deadlines.
     */
    boolean sustains(double rate) {
        load.rate(rate);
        pass(2);
        Tally before = load.total();
        pass(4);
        return load.isHealthy(load.total().minus(before));
    }

    /** Raises the load slowly, because the first seconds also let the nodes measure their round trips. */
    void rampTo(double rate) {
        for (int step = 1; step <= RAMP_STEPS; step++) {
            load.rate(rate * step / RAMP_STEPS);
            pass(2);
        }
    }

    /** Raises the load in equal steps of one second. */
    void rampTo(double rate, int seconds) {
        for (int second = 1; second <= seconds; second++) {
            load.rate(rate * second / seconds);
            pass(1);
        }
    }

    /** Reports a violation unless the condition holds. */
    void require(boolean holds, String violation) {
        if (!holds) {
            scenario.world().findings().add(violation);
        }
        failOnFindings();
    }

    /** Stops the load, and checks the history of every key. */
    void finish() {
        load.rate(0);
        pass(2 * DEADLINE_SECONDS);
        load.checkHistory();
        failOnFindings();
    }

    private void failOnFindings() {
        if (!scenario.world().findings().isEmpty()) {
            throw new FoundError(scenario.world().findings());
        }
    }
}
