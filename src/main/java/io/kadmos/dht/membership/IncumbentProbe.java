package io.kadmos.dht.membership;

import java.time.Duration;
import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.membership.peer.MembershipContext;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.rpc.CallResult;

/**
 * One probe of the process that holds a contested name (protocol.md B8). After a period of slow responses, the
 * retransmission timeout can exceed the probe's time limit, so that a single call would be a single datagram. The
 * probe therefore repeats its request at fixed intervals. Event loop only.
 */
final class IncumbentProbe {

    private static final int CALLS = 5;

    private final MembershipContext context;
    private final Contact incumbent;
    private final Request request;
    private final Consumer<CallResult> done;
    private boolean hasEnded;

    /** {@code done} receives the first {@code Welcome}, or else the result of the first call. */
    IncumbentProbe(MembershipContext context, Contact incumbent, Request request, Consumer<CallResult> done) {
        this.context = context;
        this.incumbent = incumbent;
        this.request = request;
        this.done = done;
    }

    void start(Duration limit) {
        context.caller().call(incumbent, request, Call.within(limit), this::end);
        for (int call = 1; call < CALLS; call++) {
            Duration delay = limit.multipliedBy(call).dividedBy(CALLS);
            context.loop().schedule(delay, () -> repeat(limit.minus(delay)));
        }
    }

    /** Whether a process at the probed address identified itself. A process that has yielded reports GONE. */
    static boolean identifiesItself(CallResult result) {
        return result instanceof CallResult.Responded(Response.Welcome _, Duration _);
    }

    private void repeat(Duration remaining) {
        if (!hasEnded) {
            context.caller().call(incumbent, request, Call.within(remaining), result -> {
                if (identifiesItself(result)) {
                    end(result);
                }
            });
        }
    }

    private void end(CallResult result) {
        if (!hasEnded) {
            hasEnded = true;
            done.accept(result);
        }
    }
}
