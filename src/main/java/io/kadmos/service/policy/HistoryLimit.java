package io.kadmos.service.policy;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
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
    /** While the newest copies alone exceed the limit, each write pays for listing this many keys. */
    private static final int LISTED_PER_WRITE = 100;
    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    private final KeyOperations store;
    private final Map<Policy.History, State> states = new ConcurrentHashMap<>();

    private static final class State {

        private @Nullable Thread trim;
        private HistoryTrim.Result last = HistoryTrim.Result.NONE;
        /** The writes since the last trim began, which it may have missed. */
        private long writes;
    }

    HistoryLimit(KeyOperations store) {
        this.store = store;
    }

    /** Called after a write under a policy with a history. It must not change the outcome of the write. */
    void enforce(Policy policy) {
        Policy.History history = Objects.requireNonNull(policy.history());
        if (history.maxBytes() == 0) {
            return;
        }
        try {
            Thread awaited = check(policy, used(history), 1);
            if (awaited != null) {
                var _ = awaited.join(MAX_WAIT);
            }
        } catch (Problem problem) {
            LOG.debug("cannot read the size of the history {}: {}", history.prefix(), problem.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private long used(Policy.History history) {
        return store.usage().prefixes().getOrDefault(history.prefix(), PrefixUsage.NONE).bytes();
    }

    /** Starts a trim if one is due. Returns the trim for which a writer must wait, if there is one. */
    private synchronized @Nullable Thread check(Policy policy, long used, int newWrites) {
        Policy.History history = Objects.requireNonNull(policy.history());
        State state = states.computeIfAbsent(history, _ -> new State());
        state.writes += newWrites;
        long floor = state.last.undeletableBytes();
        boolean mayHelp = floor <= history.maxBytes() || used > SLACK * (double) floor
                || state.writes > state.last.keys() / LISTED_PER_WRITE;
        if (state.trim == null && state.writes > 0 && used > history.maxBytes() && mayHelp) {
            state.writes = 0;
            state.trim = Thread.ofVirtual().name("history-trim").inheritInheritableThreadLocals(false)
                    .start(() -> trim(policy, state));
        }
        return used > SLACK * (double) history.maxBytes() ? state.trim : null;
    }

    private void trim(Policy policy, State state) {
        Policy.History history = Objects.requireNonNull(policy.history());
        HistoryTrim.Result result = HistoryTrim.Result.NONE;
        try {
            try {
                result = new HistoryTrim(store, policy).run();
            } finally {
                synchronized (this) {
                    state.trim = null;
                    state.last = result;
                }
            }
            var _ = check(policy, used(history), 0);
        } catch (Problem problem) {
            LOG.warn("cannot shrink the history {} to its max-size; the next write tries again: {}", history.prefix(),
                    problem.getMessage());
        }
    }
}
