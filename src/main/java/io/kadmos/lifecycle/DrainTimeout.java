package io.kadmos.lifecycle;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.status.DrainStatus;
import io.kadmos.dht.status.DrainStatus.State;

/**
 * Decides how long a pod waits for its drain: while the drain makes progress, and then for a timeout.
 *
 * <p>The pod waits beyond the timeout while slots would lose their quorum without the draining nodes, while new
 * replicas are still transferring state, or while a replica has yet to release this node. When several pods terminate
 * together, each therefore stops only once the cluster no longer needs it. The upper limit is the grace period, which
 * Kubernetes enforces. Not thread-safe.
 */
final class DrainTimeout {

    /** What the pod does next. */
    enum Verdict {
        /** The drain is complete: the pod stops. */
        DRAINED,
        /** The drain has made progress within the timeout: the pod waits. */
        MOVING,
        /** The drain has stalled, but slots need this node: the pod waits. */
        NEEDED,
        /** The drain has stalled, and every slot keeps its quorum: the pod stops. */
        STALLED
    }

    /** The counters that change when a drain makes progress. A large slot takes minutes, so rows count too. */
    private record Progress(int moved, int needing, DrainStatus.ReadBack readBack, long rowsSent) {}

    private final Duration timeout;
    private @Nullable Progress last;
    private Duration lastAt = Duration.ZERO;

    DrainTimeout(Duration timeout) {
        this.timeout = timeout;
    }

    /**
     * Evaluates the latest drain status.
     *
     * @param rowsSent the number of rows that this node has transferred
     * @param now the time on a monotonic clock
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
