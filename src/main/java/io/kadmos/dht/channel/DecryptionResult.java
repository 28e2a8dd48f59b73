package io.kadmos.dht.channel;

import java.nio.ByteBuffer;

import io.kadmos.dht.event.NodeEvent.DropReason;
import io.kadmos.dht.id.Contact;

/** The result of authenticating and decrypting a datagram (protocol.md W1, W3). */
sealed interface DecryptionResult {

    /** The datagram is authentic and not a replay. The next decryption overwrites the frame buffer. */
    record Decrypted(Contact from, SenderInstance instance, Addressing addressing,
            ByteBuffer frames) implements DecryptionResult {}

    /** The node drops the datagram for this reason. */
    record Rejected(DropReason reason) implements DecryptionResult {

        static final Rejected TOO_SHORT = new Rejected(DropReason.TOO_SHORT);
        static final Rejected UNKNOWN_WIRE_VERSION = new Rejected(DropReason.UNKNOWN_WIRE_VERSION);
        static final Rejected MALFORMED = new Rejected(DropReason.MALFORMED);
        static final Rejected UNKNOWN_KEY = new Rejected(DropReason.UNKNOWN_KEY);
        static final Rejected NOT_AUTHENTIC = new Rejected(DropReason.NOT_AUTHENTIC);
        static final Rejected REPLAYED = new Rejected(DropReason.REPLAYED);
    }
}
