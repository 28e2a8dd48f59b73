package io.kadmos.benchmark;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/** The metrics of one Kadmos node at one moment, as lines of the Prometheus format. */
record Metrics(List<String> lines) {

    static Metrics of(int managementPort) throws IOException {
        return new Metrics(JoinBenchmark.get(managementPort, "/actuator/prometheus").lines().toList());
    }

    /** The sum of the series of a metric that have all the labels, such as {@code type="accept"}. */
    double sum(String name, String... labels) {
        return lines.stream().filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .filter(line -> Arrays.stream(labels).allMatch(line::contains))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1))).sum();
    }
}
