package io.kadmos.dht.node;

import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.runtime.EventLoop;

/** Logs and reports the background tasks that have been failing for two minutes. Event loop only. */
final class StallMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(StallMonitor.class);
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    /** Longer than the restart of another node. */
    private static final int TOLERATED_CHECKS = 12;

    private final EventLoop loop;
    private final Predicate<BackgroundTask> isFailing;
    private final Map<BackgroundTask, Integer> failedChecks = new EnumMap<>(BackgroundTask.class);
    private final Set<BackgroundTask> stalled = EnumSet.noneOf(BackgroundTask.class);

    StallMonitor(EventLoop loop, Predicate<BackgroundTask> isFailing) {
        this.loop = loop;
        this.isFailing = isFailing;
    }

    /** Checks now and then periodically, until the loop stops. */
    void start() {
        loop.schedule(INTERVAL, this::start);
        for (BackgroundTask task : BackgroundTask.values()) {
            if (!isFailing.test(task)) {
                failedChecks.remove(task);
                if (stalled.remove(task)) {
                    LOG.info("background work has resumed task={}", task.code());
                }
            } else if (failedChecks.merge(task, 1, Integer::sum) > TOLERATED_CHECKS && stalled.add(task)) {
                LOG.warn("background work makes no progress task={}; see KadmosBackgroundStalled in"
                        + " docs/troubleshooting.md", task.code());
            }
        }
    }

    Set<BackgroundTask> stalled() {
        return Set.copyOf(stalled);
    }
}
