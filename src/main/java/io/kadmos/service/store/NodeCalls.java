package io.kadmos.service.store;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.call.RequestTrace;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.api.Requester;
import io.kadmos.service.limits.Admission;
import io.kadmos.service.limits.GatewaySettings;

/**
 * Waits for the node on the caller's thread, at most until the request deadline. The node gets a slightly shorter
 * deadline, so that normally the node determines the outcome. Thread-safe.
 */
@Component
public final class NodeCalls implements AutoCloseable {

    /** The manual documents this name. */
    private static final Logger LOG = LoggerFactory.getLogger("io.kadmos.http.Operations");
    /** The share of the deadline that the node may use. The rest is for delivering the response. */
    private static final double SHARE_OF_NODE = 0.95;
    /** The time to deliver the outcome of a call that has its own timeout. */
    static final Duration DELIVERY_TIME = Duration.ofSeconds(2);

    private final Duration deadline;
    private final Duration timeoutOfNode;
    private final Admission admission;
    private final OperationListener listener;
    private final DeadlineMonitor waits = new DeadlineMonitor();

    NodeCalls(GatewaySettings settings, Admission admission, OperationListener listener) {
        this.deadline = settings.requestDeadline();
        this.timeoutOfNode = Duration.ofNanos((long) (deadline.toNanos() * SHARE_OF_NODE));
        this.admission = admission;
        this.listener = listener;
    }

    /** A call with the request deadline and the requester's trace. */
    public Call of(Requester requester) {
        Call call = requester.call(timeoutOfNode);
        return requester.isBulk() ? call.inBulk() : call;
    }

    /**
     * Counts an operation as an in-flight request while the node works on it.
     *
     * @throws Problem at the limit
     */
    public <T> CompletableFuture<T> admitted(Supplier<CompletableFuture<T>> operation) {
        admission.enter();
        return operation.get().whenComplete((_, _) -> admission.leave());
    }

    public <T> T await(CompletableFuture<T> result) {
        return await(result, deadline, NodeCalls::overloaded);
    }

    /** Waits for a call that may use its whole timeout. */
    public <T> T await(CompletableFuture<T> result, Call call) {
        return await(result, call.timeout().plus(DELIVERY_TIME), NodeCalls::overloaded);
    }

    <T> T await(CompletableFuture<T> result, Supplier<Problem> late) {
        return await(result, deadline, late);
    }

    /** Waits up to a limit, and then throws the problem from {@code late}. */
    public <T> T await(CompletableFuture<T> result, Duration limit, Supplier<Problem> late) {
        try {
            return waits.await(result, limit);
        } catch (TimeoutException e) {
            throw late.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw late.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Problem problem) {
                throw problem;
            }
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            LOG.error("operation failed in the node", e.getCause());
            throw new Problem(Kind.INTERNAL, "unexpected error; see the log of this node");
        }
    }

    @Override
    public void close() {
        waits.close();
    }

    public static Problem overloaded() {
        return Outcomes.notApplied(NotApplied.Reason.OVERLOADED);
    }

    void ended(Requester requester, String operation, String outcome, long elapsedNanos) {
        Duration elapsed = Duration.ofNanos(elapsedNanos);
        RequestTrace trace = requester.trace();
        if (trace != null) {
            LOG.debug("operation ended traceparent={} operation={} outcome={} micros={}", trace.context(), operation,
                    outcome, elapsed.toNanos() / 1000);
        }
        requester.note(activity -> activity.operationEnded(elapsedNanos));
        listener.ended(operation, outcome, elapsed);
    }
}
