package io.kadmos.lifecycle;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.Ordered;

import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.NodeStatus;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.status.DrainStatus;
import io.kadmos.kubernetes.PodTerminationKind;
import io.kadmos.lifecycle.DrainTimeout.Verdict;

/**
 * Drains the node at shutdown if its pod is being removed permanently. If the pod will return, the node stops without
 * moving data, as soon as its slots can spare it. If the API server's responses stay inconclusive, it stops,
 * because the volume outlives the pod. This bean stops first, so the gateway and the node keep serving meanwhile.
 * Blocks the shutdown thread for as long as {@link DrainTimeout} or {@link SafeStop} decides.
 */
public final class PodDrain
        implements
            SmartLifecycle,
            ApplicationListener<AvailabilityChangeEvent<ReadinessState>>,
            Ordered {

    private static final Logger LOG = LoggerFactory.getLogger(PodDrain.class);
    private static final Duration POLL = Duration.ofMillis(500);
    /** A node that responds slowly may still make progress. The liveness probe allows about as long. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(1);
    /** Kubernetes kills the pod without warning after the grace period, so progress is logged every 10 s. */
    private static final int POLLS_PER_LOG_LINE = 20;

    private final Node node;
    private final Supplier<PodTerminationKind> termination;
    private final BooleanSupplier isTornDown;
    private final SafeStop safeStop;
    private final Duration timeout;
    private volatile boolean isRunning;
    private volatile @Nullable PodTerminationKind decided;

    /**
     * Creates a drain that runs only if the pod is removed permanently.
     *
     * @param termination determines why the pod is terminating; may block for a limited time
     * @param isTornDown determines whether all pods are being removed; may block for a limited time
     * @param timeout how long the drain may make no progress
     */
    public PodDrain(Node node, Supplier<PodTerminationKind> termination, BooleanSupplier isTornDown, SafeStop safeStop,
            Duration timeout) {
        this.node = node;
        this.termination = termination;
        this.isTornDown = isTornDown;
        this.safeStop = safeStop;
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

    /** Starts last and stops first, before any component that serves requests. */
    @Override
    public int getPhase() {
        return Integer.MAX_VALUE;
    }

    /** Receives the start of the shutdown before the readiness check does. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /**
     * Holds back the first step of the shutdown, so that a waiting pod stays ready. A Service whose other pods are down
     * or terminating uses a terminating pod only while it is ready.
     */
    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
        if (isRunning && event.getState() == ReadinessState.REFUSING_TRAFFIC) {
            awaitTurn();
        }
    }

    /** Returns when the node may stop. */
    @Override
    public void stop() {
        isRunning = false;
        switch (awaitTurn()) {
            case PodTerminationKind.Kept(var reason) -> LOG.info("stopping without a drain: {}", reason);
            case PodTerminationKind.Unknown(var reason) ->
                LOG.warn("stopping without a drain, because it is unknown whether this pod will return: {}",
                        reason);
            case PodTerminationKind.Gone(var reason) -> {
                LOG.info("draining before shutdown, because this pod is being removed permanently: {}", reason);
                leave();
            }
        }
    }

    /** Determines once whether the pod will return, and if so waits until it may stop. */
    private PodTerminationKind awaitTurn() {
        PodTerminationKind kind = decided;
        if (kind == null) {
            kind = termination.get();
            if (kind instanceof PodTerminationKind.Kept && awaitSafeStop()) {
                kind = termination.get(); // the StatefulSet may have been scaled down meanwhile
            }
            decided = kind;
        }
        return kind;
    }

    /** Returns whether the pod has waited. */
    private boolean awaitSafeStop() {
        boolean hasWaited = false;
        try {
            while (safeStop.mustWait()) {
                hasWaited = true;
                Thread.sleep(SafeStop.INTERVAL);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            LOG.warn("the wait for a safe stop was interrupted");
        }
        return hasWaited;
    }

    /** A failed drain does not end the wait: the node resumes it as soon as it can. */
    private void leave() {
        DrainTimeout drainTimeout = new DrainTimeout(timeout);
        try {
            for (int poll = 0;; poll++) {
                DrainStatus status = await(node.drain());
                NodeStatus cluster = await(node.status());
                long rowsSent = cluster.transfers().outgoing().keys();
                Verdict verdict = drainTimeout.judge(status, rowsSent, Duration.ofNanos(System.nanoTime()));
                if (verdict == Verdict.DRAINED || verdict == Verdict.STALLED) {
                    log(verdict, status);
                    return;
                }
                if (poll % POLLS_PER_LOG_LINE == 0) {
                    log(verdict, status);
                }
                if (poll % POLLS_PER_LOG_LINE == 0 && isFutile(cluster)) {
                    LOG.warn("stopping without finishing the drain, because no node is left to take over the slots");
                    return;
                }
                Thread.sleep(POLL);
            }
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("stopping without finishing the drain, because the node is not responding: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            LOG.warn("the drain was interrupted; data that was not transferred stays on this pod's volume");
        }
    }

    /** The pods of a deleted StatefulSet may have been orphaned, so the drain continues while one of them is active. */
    private boolean isFutile(NodeStatus cluster) {
        return cluster.nodes().stream().noneMatch(each -> each.state() == NodeState.ACTIVE)
                && isTornDown.getAsBoolean();
    }

    private static <T> T await(Future<T> response) throws InterruptedException, ExecutionException, TimeoutException {
        return response.get(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void log(Verdict verdict, DrainStatus status) {
        switch (verdict) {
            case DRAINED, MOVING -> LOG.info("{}", status.detail());
            case NEEDED -> LOG.warn("the drain has stalled, waiting until the grace period ends: {}; start the nodes"
                    + " that are down, or add a node", status.detail());
            case STALLED -> LOG.warn("the drain has stalled for {} s, the remaining data stays on this pod's volume:"
                    + " {}",
                    timeout.toSeconds(), status.detail());
        }
    }
}
