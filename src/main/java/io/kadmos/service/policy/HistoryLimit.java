package io.kadmos.service.policy;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.record.PrefixUsage;
import io.kadmos.problem.Problem;
import io.kadmos.service.store.KeyOperations;

/**
 * Keeps a history within its size. A write that finds it too large starts a {@link HistoryTrim}, of which a node runs
 * one per history. Writers wait for it only if it falls behind, so clients that never pause cannot outrun it.
 * Thread-safe.
 */
final class HistoryLimit {

    private static final Logger LOG = LoggerFactory.getLogger(HistoryLimit.class);
    /** The share by which a history may grow past its limit before writers are slowed down. */
    private static final double SLACK = 1.1;
    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    private final KeyOperations store;
    private final Map<Policy.History, State> states = new ConcurrentHashMap<>();

    private static final class State {

        private @Nullable Thread trim;
        /** What the last trim could not delete. Another one is useless until the history has grown. */
        private long floorBytes;
    }

    HistoryLimit(KeyOperations store) {
        this.store = store;
    }

    /** Called after a write, whose outcome it must not change. */
    void enforce(Policy.History history) {
        if (history.maxBytes() == 0) {
            return;
        }
        try {
            long used = store.usage().prefixes().getOrDefault(history.prefix(), PrefixUsage.NONE).bytes();
            Thread awaited = check(history, used);
            if (awaited != null) {
                var _ = awaited.join(MAX_WAIT);
            }
        } catch (Problem problem) {
            LOG.debug("cannot read the size of the history {}: {}", history.prefix(), problem.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the trim for which the writer must wait, if there is one. */
    private synchronized @Nullable Thread check(Policy.History history, long used) {
        State state = states.computeIfAbsent(history, _ -> new State());
        state.floorBytes = Math.min(state.floorBytes, used);
        double threshold = Math.max((double) history.maxBytes(),
                state.floorBytes > history.maxBytes() ? SLACK * (double) state.floorBytes : 0);
        if (state.trim == null && used > threshold) {
            state.trim = Thread.ofVirtual().name("history-trim").inheritInheritableThreadLocals(false)
                    .start(() -> trim(history, state));
        }
        return used > SLACK * (double) history.maxBytes() ? state.trim : null;
    }

    private void trim(Policy.History history, State state) {
        long floorBytes = 0;
        try {
            floorBytes = new HistoryTrim(store, history).run();
        } catch (Problem problem) {
            LOG.warn("cannot shrink the history {} to its max-size; the next write tries again: {}", history.prefix(),
                    problem.getMessage());
        } finally {
            synchronized (this) {
                state.trim = null;
                state.floorBytes = floorBytes;
            }
        }
    }
}
