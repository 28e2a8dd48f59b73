package io.kadmos.dht.channel;

/** A link of limited bandwidth. Datagrams queue while the link is busy, and are dropped when the queue is full. */
public final class Link {

    /** The result of {@link #pass} for a dropped datagram. */
    public static final long FULL = -1;

    private final double nanosPerByte;
    private final int queueBytes;
    private long busyUntilNanos;

    /** Creates an idle link. */
    public Link(double megabitsPerSecond, int queueBytes) {
        this.nanosPerByte = 8_000 / megabitsPerSecond;
        this.queueBytes = queueBytes;
    }

    /** A link of unlimited bandwidth. */
    public static Link wide() {
        return new Link(Double.POSITIVE_INFINITY, Integer.MAX_VALUE);
    }

    /** The queueing and transmission time, in nanoseconds, of a datagram that arrives now, or {@link #FULL}. */
    public long pass(int bytes, long nowNanos) {
        long freeNanos = Math.max(busyUntilNanos, nowNanos);
        if ((freeNanos - nowNanos) > queueBytes * nanosPerByte) {
            return FULL;
        }
        busyUntilNanos = freeNanos + (long) (bytes * nanosPerByte);
        return busyUntilNanos - nowNanos;
    }
}
