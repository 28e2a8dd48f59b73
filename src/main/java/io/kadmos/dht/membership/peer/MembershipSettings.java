package io.kadmos.dht.membership.peer;

import java.time.Duration;

/**
 * The timing settings of membership. Inconsistent values cause an {@link IllegalArgumentException}.
 *
 * @param callTimeout timeout of a handshake, bootstrap request or path probe; it allows for two round trips, because
 *     the peer may first check the current holder of the name
 * @param pingInterval a node is pinged after this long without traffic; also the ping timeout
 * @param missedPings number of consecutive missed pings that make a node suspect
 * @param introductionAge age of an introduction at which the handshake is repeated, so that a state change arrives even
 *     if its announcement was lost
 * @param lonelyBackoffMin initial delay between attempts to find other nodes; see {@code Join}
 * @param lonelyBackoffMax maximum of that delay, far shorter than a startup probe waits
 * @param seedInterval how often a connected node resolves the seeds and looks up a random ID, to find the other nodes
 *     after a partition during which addresses changed
 * @param bootstrapInterval how often the bootstrap coordinator repeats its proposals and offers
 * @param probeInterval how often the path to one other node is probed with a full-size datagram
 */
public record MembershipSettings(Duration callTimeout, Duration pingInterval, int missedPings,
        Duration introductionAge, Duration lonelyBackoffMin, Duration lonelyBackoffMax, Duration seedInterval,
        Duration bootstrapInterval, Duration probeInterval) {

    /**
     * With these defaults, a silent node is suspect after 4 to 7 s, and a path that drops large datagrams is detected
     * after about 10 s.
     */
    public static final MembershipSettings DEFAULT = new MembershipSettings(Duration.ofSeconds(2),
            Duration.ofSeconds(1), 3, Duration.ofSeconds(30), Duration.ofSeconds(1), Duration.ofSeconds(5),
            Duration.ofMinutes(1), Duration.ofMillis(500), Duration.ofSeconds(1));

    /** Checks that the intervals are positive and the backoff does not shrink. */
    public MembershipSettings {
        if (missedPings < 1) {
            throw new IllegalArgumentException("missed pings must be positive: " + missedPings);
        }
        if (!callTimeout.isPositive() || !pingInterval.isPositive() || !bootstrapInterval.isPositive()
                || !introductionAge.isPositive() || !seedInterval.isPositive() || !lonelyBackoffMin.isPositive()
                || !probeInterval.isPositive()) {
            throw new IllegalArgumentException("every interval must be positive");
        }
        if (lonelyBackoffMax.compareTo(lonelyBackoffMin) < 0) {
            throw new IllegalArgumentException("the maximum backoff must not be less than the minimum");
        }
    }
}
