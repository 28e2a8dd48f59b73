package io.kadmos.kubernetes;

import java.time.Instant;
import java.util.Set;

/** Whether a terminating pod that will return must wait until its slots can spare it. */
public sealed interface StopTurn {

    /** The pod must not wait; {@code reason} is a part of a sentence. */
    record Immediate(String reason) implements StopTurn {}

    /** The API server rejected a request, as it does after an uninstall. The pod must not wait. */
    record Denied(String reason) implements StopTurn {}

    /** The API server returned no usable response, but may do so later. */
    record Unavailable(String reason) implements StopTurn {}

    /**
     * The pod may stop once every slot keeps its majority without it and without the pods that are leaving.
     *
     * @param deadline when the pod must begin its shutdown to finish within the grace period
     * @param staying the pods that are not terminating, or that will wait for this pod to return
     */
    record Queued(Pod pod, Instant deadline, Set<Pod> staying) implements StopTurn {

        /** Whether a node may stop before this pod does. Nothing is known about nodes outside the StatefulSet. */
        public boolean isLeaving(String node) {
            return Pod.named(node).filter(other -> other.statefulSet().equals(pod.statefulSet()))
                    .filter(other -> !staying.contains(other)).isPresent();
        }
    }
}
