package io.kadmos.simulation.runtime;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * The temporary behaviour of the network. Rates are fractions between 0 and 1.
 *
 * @param latency the mean of the normal delay
 * @param slowRate the fraction of datagrams that take up to a second
 * @param flipRate the fraction of datagrams that arrive with one bit flipped
 */
public record NetworkConditions(Duration latency, double slowRate, double lossRate, double duplicateRate,
        double flipRate) {

    /** A quiet local network. */
    public static final NetworkConditions CALM = new NetworkConditions(Duration.ofNanos(300_000), 0, 0, 0, 0);

    private static final long MAX_DELAY_NANOS = 1_000_000_000L;

    /** The delay of one datagram: exponentially distributed, with a minimum and a long tail. */
    public long delayNanos(RandomGenerator random) {
        long mean = latency.toNanos();
        long nanos = mean / 4 + (long) (-Math.log(1 - random.nextDouble()) * mean);
        boolean isSlow = slowRate > 0 && random.nextDouble() < slowRate;
        return isSlow ? nanos + random.nextLong(MAX_DELAY_NANOS) : nanos;
    }
}
