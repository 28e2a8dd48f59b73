package io.kadmos.dht.membership.bootstrap;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.membership.peer.MembershipContext;
import io.kadmos.dht.message.Introduction;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.rpc.CallResult;

/**
 * Asks the bootstrap coordinator for its current disk (protocol.md F6). A lost disk cannot respond to a new request,
 * however late its earlier messages arrive. At most one request is in flight.
 */
final class CoordinatorCheck {

    private final MembershipContext context;
    private final Supplier<Introduction> introduction;
    private final Duration timeout;
    private boolean isUnderWay;

    CoordinatorCheck(MembershipContext context, Supplier<Introduction> introduction, Duration timeout) {
        this.context = context;
        this.introduction = introduction;
        this.timeout = timeout;
    }

    /** Asks the coordinator unless a request is in flight, and reports the disk. A timeout is not reported. */
    void ask(Contact coordinator, Consumer<DiskId> reported) {
        if (isUnderWay) {
            return;
        }
        isUnderWay = true;
        context.caller().call(coordinator, new Request.Hello(introduction.get()), Call.within(timeout), result -> {
            isUnderWay = false;
            if (result instanceof CallResult.Responded(Response.Welcome(Introduction theirs), Duration _)) {
                reported.accept(theirs.disk());
            }
        });
    }
}
