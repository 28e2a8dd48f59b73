package io.kadmos.http.admin;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

import io.kadmos.dht.id.Distance;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.node.LookupReport;
import io.kadmos.dht.node.LookupReport.Named;

/** The JSON of {@code GET /cluster/lookup}. Every distance is that to the target. */
record LookupView(String target, int k, Node self, int hops, int requests, String reason, List<Step> steps,
        List<Node> closest) {

    /** {@code contacts} describes the nodes whose IDs are in {@code returned}, nearest first. */
    record Step(int hop, Asked asked, long startedMicros, long rttMicros, String outcome, List<String> returned,
            List<Node> contacts) {}

    record Asked(String name, String id, String address, String distance, int sharedBits) {}

    record Node(String name, String id, String distance, int sharedBits) {}

    static LookupView of(LookupReport report) {
        Id target = report.target();
        return new LookupView(target.hex(), report.k(), node(report.self(), target), report.hops(), report.requests(),
                report.end().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                report.steps().stream().map(step -> step(step, target)).toList(), nodes(report.closest(), target));
    }

    private static Step step(LookupReport.Step step, Id target) {
        Node asked = node(step.asked(), target);
        return new Step(step.hop(),
                new Asked(asked.name(), asked.id(), step.address().toString(), asked.distance(), asked.sharedBits()),
                micros(step.started()), micros(step.elapsed()), step.responded() ? "answered" : "timed-out",
                step.returned().stream().map(each -> each.id().hex()).toList(), nodes(step.returned(), target));
    }

    private static List<Node> nodes(List<Named> nodes, Id target) {
        return nodes.stream().sorted(Comparator.comparing(Named::id, target.nearestFirst()))
                .map(each -> node(each, target)).toList();
    }

    private static Node node(Named node, Id target) {
        Distance distance = target.distanceTo(node.id());
        return new Node(node.name(), node.id().hex(), distance.hex(), distance.leadingZeros());
    }

    static long micros(Duration duration) {
        return TimeUnit.NANOSECONDS.toMicros(duration.toNanos());
    }
}
