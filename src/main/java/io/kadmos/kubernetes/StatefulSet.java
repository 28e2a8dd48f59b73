package io.kadmos.kubernetes;

import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The desired pods of a StatefulSet.
 *
 * @param replicas the number of pods
 * @param firstOrdinal the ordinal of the first pod
 * @param isOrdered whether the controller creates a pod only while all pods with lower ordinals are running
 * @param hasSafeStop whether terminating pods must wait until their slots can spare them
 * @param selector the label selector of the pods
 */
record StatefulSet(int replicas, int firstOrdinal, boolean isBeingDeleted, boolean isOrdered, boolean hasSafeStop,
        String selector) {

    /** A pod waits only while this annotation is "true" on both the pod and its StatefulSet. */
    static final String SAFE_STOP = "kadmos.io/safe-stop";

    private static final JsonMapper JSON = new JsonMapper();

    /**
     * Parses the API server's response.
     *
     * @throws IllegalArgumentException if it is not a StatefulSet
     */
    static StatefulSet parse(String json) {
        JsonNode set = tree(json);
        if (!set.path("kind").asString("").equals("StatefulSet") || !set.path("spec").isObject()) {
            throw new IllegalArgumentException("not a StatefulSet");
        }
        return new StatefulSet(number(set.at("/spec/replicas"), 1), number(set.at("/spec/ordinals/start"), 0),
                set.at("/metadata/deletionTimestamp").isString(),
                !set.at("/spec/podManagementPolicy").asString("").equals("Parallel"), hasSafeStop(set.path("metadata")),
                set.at("/spec/selector/matchLabels").propertyStream()
                        .map(label -> label.getKey() + "=" + label.getValue().asString(""))
                        .collect(Collectors.joining(",")));
    }

    static boolean hasSafeStop(JsonNode metadata) {
        return metadata.path("annotations").path(SAFE_STOP).asString("").equals("true");
    }

    /** Why a terminating pod must not wait for other nodes, whatever the other pods do; empty if it may have to. */
    Optional<String> reasonNotToWait(Pod pod) {
        PodTerminationKind termination = terminationKindOf(pod);
        if (isBeingDeleted || termination instanceof PodTerminationKind.Gone) {
            return Optional.of(termination.reason());
        }
        if (replicas < 3) {
            return Optional.of("the StatefulSet has fewer than three replicas");
        }
        return hasSafeStop
                ? Optional.empty()
                : Optional.of("the StatefulSet's annotation " + SAFE_STOP + " is not \"true\"");
    }

    /** Determines whether one of its pods will return. */
    PodTerminationKind terminationKindOf(Pod pod) {
        if (isBeingDeleted) {
            return new PodTerminationKind.Kept(
                    "the whole StatefulSet is being deleted, so no node is left to take over the slots");
        }
        if (replicas == 0) {
            return new PodTerminationKind.Kept(
                    "the StatefulSet is scaled to 0, so no node is left to take over the slots");
        }
        long lastOrdinal = (long) firstOrdinal + replicas - 1;
        String wanted = "the StatefulSet specifies ordinals " + firstOrdinal + " to " + lastOrdinal;
        return pod.ordinal() < firstOrdinal || pod.ordinal() > lastOrdinal
                ? new PodTerminationKind.Gone(wanted)
                : new PodTerminationKind.Kept(wanted);
    }

    static JsonNode tree(String json) {
        try {
            return JSON.readTree(json);
        } catch (JacksonException e) {
            throw new IllegalArgumentException("not JSON", e);
        }
    }

    private static int number(JsonNode value, int ifMissing) {
        if (value.isMissingNode() || value.isNull()) {
            return ifMissing;
        }
        if (!value.canConvertToInt() || !value.isIntegralNumber() || value.intValue() < 0) {
            throw new IllegalArgumentException("invalid replica count or start ordinal");
        }
        return value.intValue();
    }
}
