package io.kadmos.simulation.load;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.record.NodeState;
import io.kadmos.simulation.script.DidNotHappenError;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.FoundError;

/** Scenarios in which a cluster is overloaded for a while, or is large. Each prints its figures. */
public final class OverloadScenarios {

    /** The time after a disturbance by which 99% of the requests must succeed again. */
    private static final int RECOVERY_SECONDS = 15;
    private static final double USUAL_SHARE = 0.6;
    /** At the usual share, a sudden start delays too few responses to test the limit on retransmissions. */
    private static final double HIGH_SHARE = 0.75;
    /** A sudden start causes about 0.04 with the budget of protocol.md W9, and 0.07 or more without it. */
    private static final double MAX_RETRANSMISSIONS_PER_CALL = 0.06;
    private static final double SHARE_IN_OVERLOAD = 0.7;
    /** The default of {@code kadmos.http.max-in-flight}. */
    private static final int DEFAULT_MAX_IN_FLIGHT = 1_024;
    private static final int MORE_THAN_128_PEERS = 140;

    private OverloadScenarios() {}

    /** The load of 20 nodes starts above its usual rate, when no node has measured a long round trip yet. */
    public static Ending suddenStart(long seed) {
        return ending(() -> {
            LoadedCluster nodes = Capacity.OF_20.boot(seed);
            Map<Class<?>, Integer> events = new HashMap<>();
            nodes.cluster().nodes().onEvent(event -> events.merge(event.getClass(), 1, Integer::sum));
            disturb(nodes, Capacity.OF_20, HIGH_SHARE, Disturbance.SUDDEN_START);
            double repeated = (double) events.getOrDefault(NodeEvent.Retransmitted.class, 0)
                    / events.getOrDefault(NodeEvent.CallEnded.class, 0);
            System.out.printf("%.2f retransmissions per call%n", repeated);
            nodes.require(repeated <= MAX_RETRANSMISSIONS_PER_CALL, repeated + " retransmissions per call");
            nodes.finish();
        });
    }

    /** Five nodes admit more reads than they can serve by the deadline, and must keep most of their throughput. */
    public static Ending longQueues(long seed) {
        return ending(() -> {
            LoadedCluster nodes = Capacity.OF_5.boot(seed);
            nodes.load().limitRequestsPerNode(DEFAULT_MAX_IN_FLIGHT);
            double share = disturb(nodes, Capacity.OF_5, USUAL_SHARE, Disturbance.THREEFOLD_LOAD);
            nodes.require(share >= SHARE_IN_OVERLOAD, "the nodes serve only " + share + " of their capacity");
            nodes.finish();
        });
    }

    /** A node with more than 128 peers begins to drain, and all peers must know that within two seconds. */
    public static Ending announcementToManyPeers(long seed) {
        return ending(() -> {
            LoadedCluster nodes = new LoadedCluster(seed, MORE_THAN_128_PEERS, 4);
            Map<NodeState, Integer> reports = new EnumMap<>(NodeState.class);
            nodes.untilReady();
            nodes.cluster().nodes().onEvent(event -> {
                if (event instanceof NodeEvent.PeerEntered(_, _, var state)) {
                    reports.merge(state, 1, Integer::sum);
                }
            });
            nodes.cluster().machine(0).drain(() -> {});
            nodes.pass(2);
            int informed = reports.getOrDefault(NodeState.DRAINING, 0);
            nodes.require(informed == MORE_THAN_128_PEERS - 1, "only " + informed + " peers know of the drain");
        });
    }

    /** Applies the disturbances one after another. The cluster must recover from each. */
    static Ending recovery(long seed, Capacity size, Disturbance... disturbances) {
        return ending(() -> {
            LoadedCluster nodes = size.boot(seed);
            for (Disturbance disturbance : disturbances) {
                disturb(nodes, size, USUAL_SHARE, disturbance);
            }
            nodes.finish();
        });
    }

    /** Returns the share of the capacity that was served during the disturbance. */
    private static double disturb(LoadedCluster nodes, Capacity size, double load, Disturbance disturbance) {
        long began = nodes.now();
        disturbance.apply(nodes, load * size.total());
        long ended = nodes.now();
        OptionalInt seconds = nodes.secondsToRecover(RECOVERY_SECONDS);
        nodes.require(seconds.isPresent(), "%d nodes do not recover within %d s after %s".formatted(size.nodes,
                RECOVERY_SECONDS, disturbance));
        double share = (double) nodes.load().sentBetween(began, ended).succeeded() / (ended - began) / size.total();
        System.out.printf("%d nodes, %s: %.0f%% of the capacity served, recovered after %d s%n", size.nodes,
                disturbance, 100 * share, seconds.orElseThrow());
        return share;
    }

    private static Ending ending(Runnable scenario) {
        try {
            scenario.run();
            return Ending.HELD;
        } catch (FoundError found) {
            return Ending.contradiction(String.valueOf(found.getMessage()));
        } catch (DidNotHappenError missing) {
            return Ending.didNotHappen(String.valueOf(missing.getMessage()));
        }
    }
}
