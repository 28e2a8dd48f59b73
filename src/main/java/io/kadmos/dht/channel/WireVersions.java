package io.kadmos.dht.channel;

/**
 * The wire versions that a node supports: its own and the previous one, which allows rolling upgrades (protocol.md W5).
 * The version byte of a datagram holds the version that the datagram is written in (low four bits) and how many newer
 * versions the sender supports (high four bits). Two nodes use the newest version that both support. A node uses the
 * oldest version until it has received a datagram from the peer, and whenever the recipient is unidentified.
 *
 * @param oldest the oldest version that the node supports
 * @param newest the version of the node's own release
 */
public record WireVersions(int oldest, int newest) {

    /** The versions of this build. Version 1 has no predecessor. */
    public static final WireVersions CURRENT = new WireVersions(1, 1);

    private static final int HALF = 4;
    private static final int LOW_HALF = 0x0f;

    /** Checks that a version fits into half a byte, and that the node keeps at most one older version. */
    public WireVersions {
        if (oldest < 1 || newest > LOW_HALF || newest < oldest || newest > oldest + 1) {
            throw new IllegalArgumentException(
                    "wire versions must be one or two consecutive numbers in 1.." + LOW_HALF + ": " + oldest
                            + " to " + newest);
        }
    }

    /** Whether this node can read a datagram with this version byte. */
    boolean understand(int versionByte) {
        int written = versionByte & LOW_HALF;
        return written >= oldest && written <= newest;
    }

    /** The newest version that both this node and the datagram's sender support; never below the oldest. */
    int shared(int versionByte) {
        int senders = (versionByte & LOW_HALF) + ((versionByte >>> HALF) & LOW_HALF);
        return Math.max(oldest, Math.min(newest, senders));
    }

    /** The version byte of a datagram that is written in a version. */
    int versionByte(int written) {
        return ((newest - written) << HALF) | written;
    }
}
