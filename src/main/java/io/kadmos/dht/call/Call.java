package io.kadmos.dht.call;

import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.DiskId;

/**
 * Per-request options for a call to another node. The timeout starts when the request is sent on the event loop.
 *
 * @param timeout the call always completes within this time (protocol.md W8)
 * @param trace the trace of the client request that caused this call; null if it is not traced
 * @param isReaction whether the call was triggered only by a message from that node, in which case the
 *     anti-amplification limit for unvalidated addresses applies (protocol.md W15)
 * @param isBulk whether the call is part of bulk work. A client's write then waits for a busy replica (protocol.md
 *     R28). A request to a node waits for a window, and its timeout counts only the time in which nothing arrives
 *     (protocol.md W20)
 * @param isAbandoned ends the deadline of a client's write early. A paused machine may stop the monotonic clock, and a
 *     pause may come before the event loop receives the call, so the timeout alone does not (protocol.md G7)
 * @param voter the disk that the responder must have; null if any disk will do (protocol.md W18)
 */
public record Call(Duration timeout, @Nullable RequestTrace trace, boolean isReaction, boolean isBulk,
        BooleanSupplier isAbandoned, @Nullable DiskId voter) {

    /** The timeout is required. */
    public Call {
        Objects.requireNonNull(timeout);
    }

    /** A call that this node initiates, with an optional trace. */
    public Call(Duration timeout, @Nullable RequestTrace trace) {
        this(timeout, trace, false, false, () -> false, null);
    }

    /** An untraced call that this node initiates. */
    public static Call within(Duration timeout) {
        return new Call(timeout, null);
    }

    /** A call that was triggered only by a message from the peer. */
    public static Call inReaction(Duration timeout) {
        return new Call(timeout, null, true, false, () -> false, null);
    }

    /** The same call as part of a batch, an import or a bulk transfer. */
    public Call inBulk() {
        return new Call(timeout, trace, isReaction, true, isAbandoned, voter);
    }

    /** The same call, which starts no further round once a check finds it abandoned. */
    public Call until(BooleanSupplier abandonment) {
        return new Call(timeout, trace, isReaction, isBulk, abandonment, voter);
    }

    /** The same call, as a request for the vote of the member with this disk. */
    public Call forVoteOf(DiskId disk) {
        return new Call(timeout, trace, isReaction, isBulk, isAbandoned, disk);
    }
}
