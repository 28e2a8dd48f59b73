package io.kadmos.kubernetes;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** The pods of a StatefulSet as the API server lists them. Thread-safe. */
public final class PodList {

    static final String STATEFUL_SET = """
            {"kind": "StatefulSet", "metadata": {"annotations": {"kadmos.io/safe-stop": "true"}},
             "spec": {"replicas": 3, "podManagementPolicy": "Parallel",
                      "selector": {"matchLabels": {"app.kubernetes.io/name": "kadmos", "release": "a"}}}}""";

    private final Map<String, String> items = new ConcurrentSkipListMap<>();

    /** Adds pods that are not terminating, or replaces pods of the same names. */
    public PodList running(String... names) {
        for (String name : names) {
            items.put(name, "{\"metadata\": {\"name\": \"" + name + "\"}}");
        }
        return this;
    }

    /** Marks a pod as deleted, with a grace period of one hour. */
    public PodList deleted(String name, Instant at) {
        return deleted(name, at, Duration.ofHours(1), "true");
    }

    /** Marks a pod as deleted; {@code safeStop} is the value of its annotation. */
    public PodList deleted(String name, Instant at, Duration grace, String safeStop) {
        items.put(name, """
                {"metadata": {"name": "%s", "deletionTimestamp": "%s", "deletionGracePeriodSeconds": %d,
                 "annotations": {"kadmos.io/safe-stop": "%s"}}}""".formatted(name,
                at.plus(grace).truncatedTo(ChronoUnit.SECONDS), grace.toSeconds(), safeStop));
        return this;
    }

    String json() {
        return "{\"kind\": \"PartialObjectMetadataList\", \"items\": [" + String.join(",", items.values()) + "]}";
    }
}
