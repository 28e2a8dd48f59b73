package io.kadmos.benchmark;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

import io.kadmos.benchmark.Load.Outcome;

/**
 * Measures concurrent reads through one of three nodes that are 100 ms apart. Run it through
 * {@code src/benchmark/ordinary-network}.
 */
public final class DistantReadsBenchmark {

    private static final Duration ROUND_TRIP = Duration.ofMillis(100);
    private static final double ROUND_TRIP_MICROS = 100_000;
    private static final int MANY_READERS = 128;
    private static final int READERS_OF_ONE_KEY = 100;
    private static final int MEDIAN = 50;

    private DistantReadsBenchmark() {}

    /**
     * Takes {@code store}, {@code keys}, {@code value-bytes}, {@code warm-up} and {@code seconds} of {@link
     * LoadOptions}.
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        for (LoadOptions options : LoadOptions.parse(arguments)) {
            try (Nodes nodes = Setup.start(options); Network network = new Network(nodes.peerPorts())) {
                network.delayAll(ROUND_TRIP);
                nodes.restartAll(options.store()::command, options.java()); // a node remembers a short round trip
                new Load(nodes.ports().subList(0, 1), options.withoutRate(MANY_READERS)).run(Work.GET,
                        Duration.ofSeconds(options.warmUpSeconds()));
                measure(nodes, Work.GET, options.withoutRate(MANY_READERS));
                measure(nodes, Work.ONE_GET, options.withoutRate(READERS_OF_ONE_KEY));
                measure(nodes, Work.ONE_GET, options.withoutRate(2));
            }
        }
    }

    private static void measure(Nodes nodes, Work work, LoadOptions options) throws IOException, InterruptedException {
        double before = rounds(nodes);
        Outcome outcome = new Load(List.of(nodes.ports().getFirst()), options).run(work,
                Duration.ofSeconds(options.seconds()));
        long reads = outcome.latencies().getTotalCount();
        System.out.printf("%s, %s, %d readers: %.0f reads per round trip, %.2f rounds per read, a median of %.2f round"
                + " trips, %d failed%n", options.store(), work, options.connections(),
                (double) reads * ROUND_TRIP.toNanos() / outcome.elapsed().toNanos(), (rounds(nodes) - before) / reads,
                outcome.latencies().getValueAtPercentile(MEDIAN) / ROUND_TRIP_MICROS, outcome.failed());
    }

    /** This includes the node's own reads of the stored tokens and policies. */
    private static double rounds(Nodes nodes) throws IOException {
        return Metrics.of(nodes.managementPorts().getFirst()).sum("kadmos_paxos_rounds_total", "phase=\"query\"");
    }
}
