package io.kadmos.simulation.runtime;

import java.time.Duration;
import java.util.random.RandomGenerator;

import io.kadmos.dht.channel.Link;

/** The link of one distant machine. Each direction has a delay, a rate, random losses and a queue of one round trip. */
public final class ThinLink {

    private static final int MIN_QUEUE_BYTES = 64 << 10;

    private final Duration oneWay;
    private final double lossRate;
    private final Link inward;
    private final Link outward;

    /** An idle link. */
    public ThinLink(Duration oneWay, double megabitsPerSecond, double lossRate) {
        int queueBytes = (int) Math.max(MIN_QUEUE_BYTES, 2 * oneWay.toMillis() * megabitsPerSecond * 125);
        this.oneWay = oneWay;
        this.lossRate = lossRate;
        this.inward = new Link(megabitsPerSecond, queueBytes);
        this.outward = new Link(megabitsPerSecond, queueBytes);
    }

    /** The time that a datagram spends on the link, or {@link Link#FULL} if it is lost. */
    long pass(boolean isInward, int bytes, long nowNanos, RandomGenerator random) {
        long queued = random.nextDouble() < lossRate ? Link.FULL : (isInward ? inward : outward).pass(bytes, nowNanos);
        return queued == Link.FULL ? Link.FULL : queued + oneWay.toNanos();
    }
}
