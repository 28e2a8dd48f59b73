package io.kadmos.cli.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.format.Json;

/**
 * The result of {@code kadmos status --wait}. Every node knows which slots have all their replicas, but only a replica
 * itself knows whether it has fetched the writes that it missed, so the node at each URL is asked.
 *
 * @param gap why some key may lack a copy
 * @param unasked the nodes with slots that have not responded at any URL, or are too old to know the answer
 */
record ReplicationWait(ClusterState state, Optional<String> gap, List<String> unasked) {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);
    /** Longer than the other nodes need to notice that a node has died. */
    private static final Duration DETECTION_TIME = Duration.ofSeconds(15);

    /** Returns the first state that is fully replicated, or the state at the end of the time limit. */
    static ReplicationWait await(Nodes nodes, Duration limit, Terminal terminal) {
        long start = System.nanoTime();
        Duration nextReport = Duration.ZERO;
        Duration uncertainSince = Duration.ZERO;
        // The node at the URL may be the one that has just been started.
        Nodes client = limit.isZero() ? nodes : nodes.retryingRefusals();
        while (true) {
            Duration waited = Duration.ofNanos(System.nanoTime() - start);
            ReplicationWait now = read(client);
            if (now.gap.isPresent()) {
                uncertainSince = waited;
            }
            boolean isCertain = now.unasked.isEmpty() || waited.minus(uncertainSince).compareTo(DETECTION_TIME) >= 0;
            if ((now.gap.isEmpty() && isCertain) || waited.compareTo(limit) >= 0) {
                return now;
            }
            if (now.gap.isPresent() && waited.compareTo(nextReport) >= 0) {
                terminal.report("Waiting: " + now.gap.get());
                nextReport = waited.plus(REPORT_INTERVAL);
            }
            Nodes.pause(POLL_INTERVAL);
        }
    }

    private static ReplicationWait read(Nodes client) {
        ClusterState state = ClusterState.read(client);
        Optional<String> gap = new Diagnosis(state).replicationGap();
        if (gap.isPresent()) {
            return new ReplicationWait(state, gap, List.of());
        }
        Map<String, Boolean> isCatchingUp = new TreeMap<>();
        client.sendOnceToEach(new Request("GET", "/cluster"), response -> {
            Json own = response.jsonWith("self");
            if (own.has("catchingUp")) {
                isCatchingUp.put(own.object("self").text("name"), own.isTrue("catchingUp"));
            }
            return own;
        }, (_, _) -> {}); // its node is among the unasked ones, unless it has left the cluster
        return new ReplicationWait(state,
                isCatchingUp.keySet().stream().filter(isCatchingUp::get).findFirst()
                        .map(name -> name + " is fetching the writes that it has missed."),
                state.nodes().stream().filter(node -> node.number("slots") > 0).map(node -> node.text("name"))
                        .filter(name -> !isCatchingUp.containsKey(name)).sorted().toList());
    }
}
