package io.kadmos.config;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

import io.kadmos.config.DrainTimeout.Verdict;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.DrainStatus;
import io.kadmos.kubernetes.PodTerminationKind;

/**
 * Drains a node whose pod goes for good before the process ends. A node whose pod comes back stops at once and moves
 * nothing. This bean is the first to stop, so the gateway and the node go on serving meanwhile. In doubt the node hands
 * nothing over, because the volume of a pod outlives the pod. Blocks the thread that stops the process for as long as
 * {@link DrainTimeout} says.
 */
final class PodDrain implements SmartLifecycle {

    private static final Logger LOG = LoggerFactory.getLogger(PodDrain.class);
    private static final Duration POLL = Duration.ofMillis(500);
    /** A node that is slow to answer may still get on; liveness gives it as long. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(1);
    /** Kubernetes ends the grace period without a warning, so the log tells every ten seconds what that would cost. */
    private static final int LOOKS_A_LINE = 20;

    private final Node node;
    private final Supplier<PodTerminationKind> fate;
    private final Duration timeout;
    private volatile boolean isRunning;

    /**
     * A drain that begins only if the pod goes for good.
     *
     * @param fate finds out what becomes of the pod; it may block for a bounded time
     * @param timeout for how long the drain may make no progress
     */
    PodDrain(Node node, Supplier<PodTerminationKind> fate, Duration timeout) {
        this.node = node;
        this.fate = fate;
        this.timeout = timeout;
    }

    @Override
    public void start() {
        isRunning = true;
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    /** The last to start, and the first to stop: it stops before everything that serves. */
    @Override
    public int getPhase() {
        return Integer.MAX_VALUE;
    }

    /** Returns when the node may stop. */
    @Override
    public void stop() {
        isRunning = false;
        switch (fate.get()) {
            case PodTerminationKind.Kept(var reason) -> LOG.info("this pod stops and its slots stay: {}", reason);
            case PodTerminationKind.Unknown(var reason) ->
                LOG.warn("this pod stops and its slots stay, because it is not known whether it goes for good: {}",
                        reason);
            case PodTerminationKind.Gone(var reason) -> {
                LOG.info("this pod goes for good, so its slots are handed over first: {}", reason);
                leave();
            }
        }
    }

    /** A failed drain does not end the wait: the node resumes it as soon as it can. */
    private void leave() {
        DrainTimeout patience = new DrainTimeout(timeout);
        try {
            for (int look = 0;; look++) {
                DrainStatus status = answer(node.drain());
                long rowsSent = answer(node.status()).transfers().outgoing().keys();
                Verdict verdict = patience.judge(status, rowsSent, Duration.ofNanos(System.nanoTime()));
                if (verdict == Verdict.DRAINED || verdict == Verdict.STALLED) {
                    tell(verdict, status);
                    return;
                }
                if (look % LOOKS_A_LINE == 0) {
                    tell(verdict, status);
                }
                Thread.sleep(POLL);
            }
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("this node does not answer, so its slots stay: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            LOG.warn("the drain was interrupted: what is not handed over stays on the volume of this pod");
        }
    }

    private static <T> T answer(Future<T> question) throws InterruptedException, ExecutionException, TimeoutException {
        return question.get(ANSWER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void tell(Verdict verdict, DrainStatus status) {
        switch (verdict) {
            case DRAINED, MOVING -> LOG.info("{}", status.detail());
            case NEEDED -> LOG.warn("the drain stands still, and this pod stays until its grace period ends; start the"
                    + " nodes that are down, or add one: {}", status.detail());
            case STALLED -> LOG.warn("the drain has stood still for {} s, the rest stays on the volume of this pod: {}",
                    timeout.toSeconds(), status.detail());
        }
    }
}
