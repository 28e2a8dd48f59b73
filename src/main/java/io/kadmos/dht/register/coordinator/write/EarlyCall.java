package io.kadmos.dht.register.coordinator.write;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.message.Request.Accept;
import io.kadmos.dht.message.Request.AcceptIf;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.rpc.CallResult;

/** The request that carries an early ACCEPT, whose response takes the place of that to the ordinary one. */
final class EarlyCall {

    private final GatewayContext gateway;
    private final Member far;
    private @Nullable CallResult result;
    private Consumer<CallResult> listener;

    /** Sends the request. The listener gets the result unless {@link #completeWith} has been called by then. */
    EarlyCall(GatewayContext gateway, Member far, AcceptIf request, Deadline deadline, Consumer<CallResult> listener) {
        this.gateway = gateway;
        this.far = far;
        this.listener = listener;
        gateway.members().ask(far, request, deadline.call(), this::ended);
    }

    private void ended(CallResult ending) {
        result = ending;
        listener.accept(ending);
    }

    boolean isTo(Member member) {
        return far.equals(member);
    }

    /** Whether the far member has responded, and has not accepted the record. */
    boolean hasFailed() {
        return result != null && !isAccepted(result);
    }

    /** Reports the far member's acceptance, or else the result of the ordinary request, which is sent only then. */
    void completeWith(Accept ordinary, Deadline deadline, Consumer<CallResult> done) {
        listener = ending -> {
            if (isAccepted(ending)) {
                done.accept(ending);
            } else {
                gateway.members().ask(far, ordinary, deadline.call(), done);
            }
        };
        CallResult known = result;
        if (known != null) {
            gateway.loop().execute(() -> listener.accept(known));
        }
    }

    private static boolean isAccepted(CallResult ending) {
        return ending instanceof CallResult.Responded(Response.Accepted(), _);
    }
}
