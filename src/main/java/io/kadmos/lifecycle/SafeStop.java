package io.kadmos.lifecycle;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.kubernetes.StopTurn;
import io.kadmos.problem.Problem;
import io.kadmos.service.StopCheck;

/**
 * Decides how long a pod that will return keeps serving after SIGTERM: until its stop costs no slot its majority, for
 * as long as waiting can help and the grace period allows. Not thread-safe.
 */
public final class SafeStop {

    /**
     * The pause between two checks. A pod stops only after two consecutive checks allow it. The pause is longer than
     * the second in which another pod can get ahead in the queue, and lets a returning node verify its disk.
     */
    static final Duration INTERVAL = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(SafeStop.class);
    /** How long checks may fail before a pod stops that is not known to be needed. */
    private static final Duration FAILURE_LIMIT = Duration.ofMinutes(1);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    private final Supplier<StopTurn> turns;
    private final Function<StopTurn.Queued, StopCheck> checks;
    private final InstantSource clock;
    private Instant deadline = Instant.MAX;
    private Instant failuresEndAt = Instant.MAX;
    private Instant nextLogAt = Instant.MIN;
    private boolean isNeeded;
    private boolean wasAllowed;

    /**
     * Creates the decision for one shutdown.
     *
     * @param turns queries the API server; may block for a limited time
     * @param checks checks the slots of this node; may block for a limited time, and throws a {@link Problem} then
     */
    public SafeStop(Supplier<StopTurn> turns, Function<StopTurn.Queued, StopCheck> checks, InstantSource clock) {
        this.turns = turns;
        this.checks = checks;
        this.clock = clock;
    }

    /** Runs one check, and returns whether the pod must wait for {@link #INTERVAL} and check again. */
    boolean mustWait() {
        boolean mustWait = switch (turns.get()) {
            case StopTurn.Immediate(var reason) -> {
                LOG.info("not waiting for other nodes: {}", reason);
                yield false;
            }
            case StopTurn.Denied(var reason) -> {
                LOG.warn("not waiting for other nodes: {}", reason);
                yield false;
            }
            case StopTurn.Unavailable(var reason) -> mustWaitAfterFailure(reason);
            case StopTurn.Queued turn -> mustWaitIn(turn);
        };
        if (mustWait && !clock.instant().isBefore(deadline)) {
            LOG.warn("stopping because the grace period is about to end; slots may lose their majority");
            return false;
        }
        return mustWait;
    }

    private boolean mustWaitIn(StopTurn.Queued turn) {
        deadline = turn.deadline();
        StopCheck check;
        try {
            check = checks.apply(turn);
        } catch (Problem problem) {
            return mustWaitAfterFailure(String.valueOf(problem.getMessage()));
        }
        failuresEndAt = Instant.MAX;
        isNeeded = check.waitingHelps();
        if (!isNeeded && wasAllowed) {
            LOG.info("{}: {}", check.safe() ? "safe to stop" : "not waiting for other nodes", check.detail());
            return false;
        }
        wasAllowed = !isNeeded;
        if (isNeeded) {
            report(check.detail());
        }
        return true;
    }

    /** A pod that was needed keeps waiting, or an outage of the API server would stop all waiting pods at once. */
    private boolean mustWaitAfterFailure(String reason) {
        wasAllowed = false;
        if (failuresEndAt.equals(Instant.MAX)) {
            failuresEndAt = clock.instant().plus(FAILURE_LIMIT);
        }
        if (!isNeeded && !clock.instant().isBefore(failuresEndAt)) {
            LOG.warn("stopping although it is unknown whether that is safe: {}", reason);
            return false;
        }
        report("the check failed: " + reason);
        return true;
    }

    private void report(String reason) {
        if (!clock.instant().isBefore(nextLogAt)) {
            nextLogAt = clock.instant().plus(LOG_INTERVAL);
            LOG.warn("still serving until it is safe to stop: {}; to stop now, annotate this pod with"
                    + " kadmos.io/safe-stop=false", reason);
        }
    }
}
