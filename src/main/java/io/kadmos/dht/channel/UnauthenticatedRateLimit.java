package io.kadmos.dht.channel;

import java.time.Duration;

/**
 * Bounds the work on datagrams of strangers (protocol.md W10). The first datagram of a sender instance costs several
 * times as much to open as later ones, because its key must be derived, and a stranger can make up as many instances as
 * it likes. Event loop only.
 */
final class UnauthenticatedRateLimit {

    /** More than nodes start in a second anywhere; a small part of a slow processor. */
    static final int MAX_PER_SECOND = 1_000;

    private final int perSecond;
    private long second = -1;
    private int tried;

    UnauthenticatedRateLimit(int perSecond) {
        this.perSecond = perSecond;
    }

    /** Whether to try one more; if so, it counts. */
    boolean admit(Duration uptime) {
        if (uptime.toSeconds() != second) {
            second = uptime.toSeconds();
            tried = 0;
        }
        return tried++ < perSecond;
    }
}
