package io.kadmos.dht.message;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.TraceContext;

/**
 * A message with the header fields common to all messages (protocol.md §3). A deadline above one hour or an invalid
 * timestamp causes an {@link IllegalArgumentException}.
 *
 * @param requestId links a response to its request (protocol.md W8)
 * @param deadlineMillis how long the caller waits for the response, from the time of sending; 0 in a response
 * @param hlc the sender's HLC timestamp, which the receiver adopts (protocol.md W11)
 * @param trace the trace of the client request that caused this message, or null
 * @param isBulk whether the response to this request is a page of a bulk transfer (protocol.md W20)
 */
public record Envelope(long requestId, int deadlineMillis, long hlc, Message message,
        @Nullable TraceContext trace, boolean isBulk) {

    /** Checks that the deadline is between 0 and one hour, and that the timestamp is valid. */
    public Envelope {
        Objects.requireNonNull(message);
        if (deadlineMillis < 0 || deadlineMillis > 3_600_000) {
            throw new IllegalArgumentException("invalid deadline: " + deadlineMillis + " ms");
        }
        Bounds.reading(hlc);
    }

    /** An envelope that belongs to no bulk transfer. */
    public Envelope(long requestId, int deadlineMillis, long hlc, Message message, @Nullable TraceContext trace) {
        this(requestId, deadlineMillis, hlc, message, trace, false);
    }

    /** An envelope without a trace: no client's request causes the message, or that request has no trace. */
    public Envelope(long requestId, int deadlineMillis, long hlc, Message message) {
        this(requestId, deadlineMillis, hlc, message, null);
    }
}
