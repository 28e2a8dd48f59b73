package io.kadmos.dht.message;

/** The result of {@link MessageCodec#decode}. */
public sealed interface Decoded {

    /** The bytes are a message that this version understands. */
    record Valid(Envelope envelope) implements Decoded {}

    /**
     * A reminder that the caller is still waiting for the response to a large request that was delivered. It is sent
     * instead of a retransmission (protocol.md W8).
     */
    record Reminder(long requestId) implements Decoded {}

    /**
     * The bytes are a request of a type, or with a mandatory field, that this version does not know (protocol.md W5).
     */
    record UnknownRequest(long requestId) implements Decoded {}

    /** The bytes are not a valid message. The reason is for logs. */
    record Malformed(String reason) implements Decoded {}
}
