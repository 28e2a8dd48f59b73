package io.kadmos.simulation.checkers;

/**
 * The interval in which a value with a TTL may expire. One clock sets the expiry time and other clocks evaluate it, so
 * the uncertainty equals the largest skew in the run between clocks that their nodes may trust (protocol.md G6).
 *
 * @param spreadNanos the largest possible difference between two such clocks at any two moments of the run
 * @param certainFrom the time from which every node has a trusted clock and returns no expired value
 */
public record ExpiryWindow(long spreadNanos, long certainFrom) {

    /** The window when all clocks are correct. */
    static final ExpiryWindow EXACT = new ExpiryWindow(0, 0);

    /** The time before which the value must not expire. */
    long earliestEnd(Attempt writer) {
        long ttl = ttlNanos(writer);
        return ttl == Attempt.NEVER ? Attempt.NEVER : writer.calledAt() + ttl - spreadNanos;
    }

    /** The time after which the value must have expired. */
    long latestEnd(Attempt writer) {
        long ttl = ttlNanos(writer);
        boolean unbounded = ttl == Attempt.NEVER || writer.endedAt() == Attempt.NEVER;
        return unbounded ? Attempt.NEVER : Math.max(writer.endedAt() + ttl + spreadNanos, certainFrom);
    }

    private static long ttlNanos(Attempt writer) {
        return writer.action() instanceof Attempt.Action.Put(_, _, var ttl) ? ttl : Attempt.NEVER;
    }
}
