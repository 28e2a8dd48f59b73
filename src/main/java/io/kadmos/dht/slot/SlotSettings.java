package io.kadmos.dht.slot;

import java.time.Duration;

/**
 * The intervals and limits of reconfigurations. Simulations use shorter ones. All intervals are positive.
 *
 * @param tick how often a node checks whether its slots should have other members
 * @param replaceAfter the cumulative downtime after which a member is replaced; longer than a restart (protocol.md C9)
 * @param retireAfter how long a former member keeps its rows for new members that do not respond (protocol.md T10)
 * @param forgetAfter how long a slot must be active before it drops the tombstones of older epochs; retries of deletes
 *     are recognised for this long (protocol.md G1)
 * @param tombstoneLimit a slot with more tombstones starts a new epoch in order to drop them (protocol.md G4)
 * @param renewAfter a slot starts a new epoch after this time if many of its rows are tombstones (protocol.md G4)
 */
public record SlotSettings(Duration tick, Duration replaceAfter, Duration retireAfter, Duration forgetAfter,
        int tombstoneLimit, Duration renewAfter) {

    /** A rolling restart moves no rows, and a lost machine is replaced before another one is likely to fail. */
    public static final SlotSettings DEFAULT = new SlotSettings(Duration.ofSeconds(5), Duration.ofMinutes(10),
            Duration.ofHours(1), Duration.ofMinutes(10), 1_000, Duration.ofDays(1));

    /** Checks that every interval is positive. */
    public SlotSettings {
        if (!tick.isPositive() || !replaceAfter.isPositive() || !retireAfter.isPositive()
                || !forgetAfter.isPositive() || !renewAfter.isPositive()) {
            throw new IllegalArgumentException("every interval must be positive");
        }
    }

    /** The same settings with another {@code replaceAfter}. */
    public SlotSettings replacingAfter(Duration silence) {
        return new SlotSettings(tick, silence, retireAfter, forgetAfter, tombstoneLimit, renewAfter);
    }
}
