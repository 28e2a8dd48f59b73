package io.kadmos.service.document;

import java.time.Duration;
import java.util.Optional;
import org.springframework.stereotype.Component;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.NodeAccess;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.service.api.Requester;
import io.kadmos.service.policy.PolicyEnforcer;
import io.kadmos.service.store.NodeCalls;
import io.kadmos.service.store.OperationListener;

/** Holds a request until this node has every successful change of the tokens and policies in force. Thread-safe. */
@Component
public final class AccessGate {

    private static final Call LONG_WAIT = Call.within(Duration.ofSeconds(20));

    private final NodeAccess access;
    private final AccessInForce inForce;
    private final NodeCalls calls;
    private final OperationListener listener;

    AccessGate(Node node, AccessInForce inForce, NodeCalls calls, OperationListener listener, PolicyEnforcer policies) {
        this.access = node.access();
        this.inForce = inForce;
        this.calls = calls;
        this.listener = listener;
        policies.refreshWith(this::passUpload);
    }

    /** The response of a node that lacks access settings that its disk requires (protocol.md D6). */
    public Optional<Problem> refusal() {
        return access.refusal().map(reason -> Outcomes.notApplied(NotApplied.Reason.NOT_JOINED).withDetail(reason));
    }

    /** Puts the node's copy in force without a read, and returns whether that copy is fresh. */
    public boolean tryPass() {
        boolean isFresh = access.isFresh();
        inForce.installCopy();
        return isFresh && inForce.isReadable();
    }

    /**
     * Waits for a fresh copy, even if the node admits no more operations on keys.
     *
     * @throws Problem without one
     */
    public void pass() {
        pass(calls.await(access.awaitFresh(calls.of(Requester.NODE))));
    }

    /**
     * Puts the node's copy in force for a request that must work without a quorum. Until its first quorum, a node
     * enforces the tokens that the reachable members return.
     */
    public void passWithoutQuorum() {
        var _ = calls.await(access.askSurvivors(), LONG_WAIT);
        inForce.installCopy();
    }

    /** Waits longer than the request deadline, because the client would have to repeat its whole upload. */
    private void passUpload() {
        if (!tryPass()) {
            pass(calls.await(access.awaitFresh(LONG_WAIT), LONG_WAIT));
        }
    }

    private void pass(Optional<NotApplied> refresh) {
        refresh.ifPresent(failure -> {
            throw Outcomes.notApplied(failure.reason());
        });
        inForce.installCopy();
        if (!inForce.isReadable()) {
            throw NodeCalls.overloaded()
                    .withDetail("this node must be upgraded to read the stored tokens and policies");
        }
    }

    /** Like {@link #pass()}, for an operation on keys, which counts as in flight, and as failed without a copy. */
    public void passOperation(String operation) {
        long startNanos = System.nanoTime();
        var refresh = calls.admitted(() -> access.awaitFresh(calls.of(Requester.NODE)));
        try {
            pass(calls.await(refresh));
        } catch (Problem problem) {
            listener.ended(operation, "not-applied", Duration.ofNanos(System.nanoTime() - startNanos));
            throw problem;
        }
    }
}
