package io.kadmos.dht.rpc;

import java.util.ArrayList;
import java.util.List;

import io.kadmos.dht.call.RequestTrace;
import io.kadmos.dht.event.NodeEvent.CallEnd;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.record.TraceContext;

/** A trace of a client request that numbers its RPCs and records what is reported about them. */
final class TracedRequest implements RequestTrace {

    private final List<String> reported = new ArrayList<>();
    private int requests;

    List<String> reported() {
        return reported;
    }

    /** The trace context of the n-th RPC. */
    static TraceContext contextOf(int number) {
        return new TraceContext(1, 2, number, (byte) 1);
    }

    @Override
    public TraceContext context() {
        return contextOf(Integer.MAX_VALUE);
    }

    @Override
    public TracedRpc asking(Contact to, String type) {
        int number = ++requests;
        reported.add(type + " " + number + " to " + to);
        return new TracedRpc() {

            @Override
            public TraceContext context() {
                return contextOf(number);
            }

            @Override
            public void ended(CallEnd end) {
                reported.add(number + " " + end);
            }
        };
    }
}
