package io.kadmos.kubernetes;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * Orders the terminating pods of a StatefulSet by the time of their deletion, and then by ordinal. Every pod derives
 * the same order from the API server. A pod counts those ahead of it as down, and those behind it as available, because
 * they count it as down in turn. Two pods therefore neither stop together nor wait for each other.
 *
 * <p>
 * Deletion times are whole seconds, so a pod can still be overtaken during the second of its deletion. It must not rely
 * on a list that it has read earlier than that.
 */
final class StopQueue {

    /** Enough for the shutdown delay and for closing the node. */
    private static final Duration SHUTDOWN_TIME = Duration.ofSeconds(20);
    /** A pod whose wait ends this soon would stop before another one has restarted. */
    private static final Duration RESTART_TIME = Duration.ofSeconds(30);
    private static final Comparator<Deletion> ORDER = Comparator.comparing(Deletion::at)
            .thenComparingInt(deletion -> deletion.pod().ordinal());

    private final Set<Pod> running = new HashSet<>();
    private final Map<Pod, Deletion> terminating = new HashMap<>();

    /**
     * A terminating pod.
     *
     * @param takesTurns false for a pod whose stop is forced, or that an older chart has created
     */
    private record Deletion(Pod pod, Instant at, Instant deadline, boolean takesTurns) {}

    private StopQueue() {}

    /**
     * Parses the API server's list of pods.
     *
     * @throws IllegalArgumentException if it is not such a list
     */
    static StopQueue parse(String json) {
        JsonNode list = StatefulSet.tree(json);
        if (!list.path("kind").asString("").endsWith("List")) {
            throw new IllegalArgumentException("not a list of pods");
        }
        StopQueue queue = new StopQueue();
        for (JsonNode item : list.path("items")) {
            JsonNode metadata = item.path("metadata");
            Pod.named(metadata.path("name").asString("")).ifPresent(pod -> queue.add(pod, metadata));
        }
        return queue;
    }

    /** The deletion timestamp is the end of the grace period. Shortening the grace period changes both alike. */
    private void add(Pod pod, JsonNode metadata) {
        if (!metadata.path("deletionTimestamp").isString()) {
            running.add(pod);
            return;
        }
        try {
            Instant end = Instant.parse(metadata.path("deletionTimestamp").asString());
            terminating.put(pod, new Deletion(pod, end.minusSeconds(metadata.path("deletionGracePeriodSeconds")
                    .asLong(0)), end.minus(SHUTDOWN_TIME), StatefulSet.hasSafeStop(metadata)));
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("invalid deletion timestamp of " + pod, e);
        }
    }

    /** The turn of a pod of a StatefulSet that has safe stopping turned on. */
    StopTurn turnOf(Pod pod, StatefulSet set, Instant now) {
        Deletion own = terminating.get(pod);
        if (own == null) {
            return new StopTurn.Immediate("the pod is not terminating, or was deleted by force");
        }
        if (!own.takesTurns()) {
            return new StopTurn.Immediate("the pod's annotation " + StatefulSet.SAFE_STOP + " is not \"true\"");
        }
        if (set.isOrdered() && lacksSuccessorOf(pod, set)) {
            return new StopTurn.Immediate("with OrderedReady, a missing pod is not created before this pod is gone");
        }
        Set<Pod> staying = terminating.values().stream()
                .filter(other -> ORDER.compare(other, own) > 0 && other.takesTurns()
                        && other.deadline().isAfter(now.plus(RESTART_TIME))
                        && set.terminationKindOf(other.pod()) instanceof PodTerminationKind.Kept)
                .map(Deletion::pod).collect(Collectors.toCollection(HashSet::new));
        staying.addAll(running);
        return new StopTurn.Queued(pod, own.deadline(), Set.copyOf(staying));
    }

    private boolean lacksSuccessorOf(Pod pod, StatefulSet set) {
        return IntStream.iterate(pod.ordinal() + 1, ordinal -> ordinal - set.firstOrdinal() < set.replicas(),
                ordinal -> ordinal + 1).mapToObj(ordinal -> new Pod(pod.statefulSet(), ordinal))
                .anyMatch(other -> !running.contains(other) && !terminating.containsKey(other));
    }
}
