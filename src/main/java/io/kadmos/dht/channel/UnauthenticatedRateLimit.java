package io.kadmos.dht.channel;

import java.time.Duration;

/**
 * Limits the CPU time spent on datagrams from unauthenticated senders (protocol.md W10). The first datagram of a sender
 * instance costs several times as much to decrypt as later ones, because its key must be derived, and an attacker can
 * invent any number of instances. Event loop only.
 */
final class UnauthenticatedRateLimit {

    /** More than the number of nodes that start in one second, but a small fraction of a slow CPU. */
    static final int MAX_PER_SECOND = 1_000;

    private final int perSecond;
    private long second = -1;
    private int tried;

    UnauthenticatedRateLimit(int perSecond) {
        this.perSecond = perSecond;
    }

    /** Whether another attempt is allowed. If it is, the attempt is counted. */
    boolean admit(Duration uptime) {
        if (uptime.toSeconds() != second) {
            second = uptime.toSeconds();
            tried = 0;
        }
        return tried++ < perSecond;
    }
}
