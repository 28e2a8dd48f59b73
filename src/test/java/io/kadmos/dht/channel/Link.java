package io.kadmos.dht.channel;

/** A link of limited bandwidth. What does not pass at once waits in a queue, and is dropped where the queue is full. */
public final class Link {

    /** What {@link #pass} returns for a datagram that was dropped. */
    public static final long FULL = -1;

    private final double nanosPerByte;
    private final int queueBytes;
    private long busyUntilNanos;

    /** A link that is idle. */
    public Link(double megabitsPerSecond, int queueBytes) {
        this.nanosPerByte = 8_000 / megabitsPerSecond;
        this.queueBytes = queueBytes;
    }

    /** A link that carries everything at once. */
    public static Link wide() {
        return new Link(Double.POSITIVE_INFINITY, Integer.MAX_VALUE);
    }

    /** How long a datagram that comes now takes until it has passed, in nanoseconds, or {@link #FULL}. */
    public long pass(int bytes, long nowNanos) {
        long freeNanos = Math.max(busyUntilNanos, nowNanos);
        if ((freeNanos - nowNanos) > queueBytes * nanosPerByte) {
            return FULL;
        }
        busyUntilNanos = freeNanos + (long) (bytes * nanosPerByte);
        return busyUntilNanos - nowNanos;
    }
}
