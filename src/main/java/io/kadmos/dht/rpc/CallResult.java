package io.kadmos.dht.rpc;

import java.time.Duration;

import io.kadmos.dht.message.Response;

/** The result of an RPC. Every call completes exactly once (protocol.md W8). */
public sealed interface CallResult {

    /** The peer's protocol does not have the request. */
    CallResult UNSUPPORTED = new Refused("unsupported");

    /** The peer responded. The round-trip time includes the peer's processing time. */
    record Responded(Response response, Duration roundTrip) implements CallResult {}

    /** No response arrived before the deadline. The peer may still have executed the request. */
    record TimedOut() implements CallResult {}

    /**
     * The peer was too busy or does not support the request, too many calls to the peer are in flight, or its address
     * is unknown. The request may still take effect, because the peer may execute another copy of it (protocol.md §3).
     */
    record Refused(String reason) implements CallResult {}
}
