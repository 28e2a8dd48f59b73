package io.kadmos.config;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.DrainStatus;
import io.kadmos.dht.record.DrainStatus.State;

/**
 * Decides how long a pod waits for its drain: as long as the drain makes progress, and then for a timeout. The pod
 * waits beyond that while slots would lose their majority without the nodes that drain, or their next members still
 * take them over, or a member has yet to release this node, so that of several pods each goes only when the rest can do
 * without it. The end of all waiting is the grace period, which Kubernetes enforces. For one thread.
 */
final class DrainTimeout {

    /** What the pod does next. */
    enum Verdict {
        /** The drain is complete: the pod stops. */
        DRAINED,
        /** The drain has made progress within the timeout: the pod waits. */
        MOVING,
        /** The drain stands still, but slots need this node: the pod waits. */
        NEEDED,
        /** The drain stands still, and every slot keeps its majority: the pod stops. */
        STALLED
    }

    /** The numbers that change when a drain gets on. Large slots take minutes each, so rows count as well. */
    private record Progress(int moved, int needing, DrainStatus.ReadBack readBack, long rowsSent) {}

    private final Duration timeout;
    private @Nullable Progress last;
    private Duration lastAt = Duration.ZERO;

    DrainTimeout(Duration timeout) {
        this.timeout = timeout;
    }

    /**
     * Judges a look at the drain.
     *
     * @param rowsSent how many rows this node has handed over
     * @param now by a clock that never steps
     */
    Verdict judge(DrainStatus status, long rowsSent, Duration now) {
        if (status.state() == State.DRAINED) {
            return Verdict.DRAINED;
        }
        int needing = status.endangered() + status.underReplicated() + status.awaited();
        Progress progress = new Progress(status.moved(), needing, status.readBack(), rowsSent);
        if (!progress.equals(last)) {
            last = progress;
            lastAt = now;
        }
        if (now.minus(lastAt).compareTo(timeout) < 0) {
            return Verdict.MOVING;
        }
        return needing > 0 ? Verdict.NEEDED : Verdict.STALLED;
    }
}
