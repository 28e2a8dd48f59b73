package io.kadmos.dht.channel;

import java.time.Duration;
import java.util.Optional;

/**
 * Responds to a first handshake that this node cannot decrypt, so that its sender can report a wrong secret instead of
 * waiting for its seeds (protocol.md W1). Event loop only.
 *
 * <p>A notice is the header of the handshake, marked as addressed, followed by zeros. The sender cannot decrypt it
 * either, which is the signal that it already knows. A notice contains nothing derived from this node's keys, is no
 * longer than the datagram that caused it, and never causes another notice.
 */
final class WrongKeyNotices {

    /** Enough for many nodes that start at once, and only a few kilobytes a second for forged source addresses. */
    static final int MAX_PER_SECOND = 100;

    private final UnauthenticatedRateLimit limit = new UnauthenticatedRateLimit(MAX_PER_SECOND);

    /** The notice for a well-formed datagram that failed authentication; empty if it gets none. */
    Optional<byte[]> noticeFor(byte[] datagram, Duration uptime) {
        if (Byte.toUnsignedInt(datagram[0]) != DatagramCipher.MAGIC_UNADDRESSED || !limit.admit(uptime)) {
            return Optional.empty();
        }
        byte[] notice = new byte[DatagramCipher.OVERHEAD_BYTES];
        System.arraycopy(datagram, 0, notice, 0, DatagramCipher.HEADER_BYTES);
        notice[0] = (byte) DatagramCipher.MAGIC_ADDRESSED;
        return Optional.of(notice);
    }
}
