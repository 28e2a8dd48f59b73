package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.kadmos.benchmark.Chart.Point;

/** Measures the throughput of PUTs against the time since the processes started, and draws it. See developing.md. */
public final class WarmUpBenchmark {

    private static final Path CHART = Path.of("target", "warm-up.svg");
    private static final Duration SAMPLE = Duration.ofSeconds(3);
    private static final double NANOS_PER_SECOND = 1e9;

    private WarmUpBenchmark() {}

    /** Takes the arguments of {@link LoadOptions}; {@code warm-up} is the length of each store's run. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<LoadOptions> clusters = LoadOptions.parse(arguments);
        Map<String, List<Point>> lines = new LinkedHashMap<>();
        for (LoadOptions options : clusters) {
            lines.put(options.store().label(), measure(options));
        }
        Files.writeString(CHART, new Chart(lines, clusters.getFirst().warmUpSeconds()).svg());
        System.out.println("wrote " + CHART);
    }

    private static List<Point> measure(LoadOptions options) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        try (Nodes nodes = Nodes.start(options.store(), options.nodes(), options.java())) {
            Load load = new Load(nodes.ports(), options);
            double seconds = (System.nanoTime() - startNanos) / NANOS_PER_SECOND;
            List<Point> points = new ArrayList<>(List.of(new Point(0, 0), new Point(seconds, 0)));
            while (seconds + SAMPLE.toSeconds() <= options.warmUpSeconds()) {
                long writes = load.run(Work.PUT, SAMPLE).latencies().getTotalCount();
                double end = (System.nanoTime() - startNanos) / NANOS_PER_SECOND;
                points.add(new Point((seconds + end) / 2, writes / (end - seconds)));
                System.out.printf("%s at %.0f s: %.0f/s%n", options.name(), end, points.getLast().rate());
                seconds = end;
            }
            return points;
        }
    }
}
