package io.kadmos.dht.rpc;

import java.time.Duration;
import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Request;

/** Sends one request to one node. Implemented by {@link Rpc} and by simulated networks. */
@FunctionalInterface
public interface Caller {

    /**
     * Sends a request; an unidentified contact means whichever node is at its endpoint. Calls {@code done} exactly
     * once, within the call's timeout, even on close, and never before this method returns (protocol.md W8). The
     * timeout of a bulk call restarts while pages arrive (protocol.md W20).
     */
    void call(Contact to, Request request, Call call, Consumer<CallResult> done);

    /** The lowest recent round trip to a peer; zero while that is unknown. */
    default Duration lowestRoundTrip(Id peer) {
        return Duration.ZERO;
    }
}
