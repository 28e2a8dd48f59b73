package io.kadmos.http.admin;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

import io.kadmos.dht.node.NodeStatus;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.problem.Outcomes;
import io.kadmos.service.ClusterService;

/**
 * Caches the node status for 250 ms. Computing it scans all slots on the event loop, so frequent polling would slow
 * down every write. Thread-safe; blocks.
 */
@Component
final class RecentStatus {

    private static final long AGE_NANOS = Duration.ofMillis(250).toNanos();
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ClusterService cluster;
    private final ReentrantLock turn = new ReentrantLock();
    private volatile @Nullable Known latest;

    private record Known(NodeStatus status, long atNanos) {

        boolean isRecent() {
            return System.nanoTime() - atNanos < AGE_NANOS;
        }
    }

    RecentStatus(ClusterService cluster) {
        this.cluster = cluster;
    }

    /** The latest status; one of the callers asks the node for it, and the others wait. */
    NodeStatus get() {
        Known known = latest;
        return known != null && known.isRecent() ? known.status() : ask();
    }

    private NodeStatus ask() {
        boolean isMine = false;
        try {
            isMine = turn.tryLock(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
            if (!isMine) {
                throw Outcomes.notApplied(NotApplied.Reason.OVERLOADED);
            }
            Known known = latest;
            if (known == null || !known.isRecent()) {
                known = new Known(cluster.status(), System.nanoTime());
                latest = known;
            }
            return known.status();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Outcomes.notApplied(NotApplied.Reason.OVERLOADED);
        } finally {
            if (isMine) {
                turn.unlock();
            }
        }
    }
}
