package io.kadmos.dht.record;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A slot's current configuration and the previous one, whose members are the source of the state transfer
 * (protocol.md §6).
 *
 * @param previous the previous configuration; null if the current one dates from the bootstrap
 */
public record ConfigurationTransition(@Nullable Configuration previous, Configuration current) {

    /** Checks that the epoch is greater than the previous one. */
    public ConfigurationTransition {
        if (previous != null && Integer.compareUnsigned(previous.epoch(), current.epoch()) >= 0) {
            throw new IllegalArgumentException(
                    "epoch " + current.epoch() + " must be greater than " + previous.epoch());
        }
    }

    /** The epoch of the current configuration. */
    public int epoch() {
        return current.epoch();
    }

    /**
     * Whether an operator recovered the slot (protocol.md V3). A recovery skips epochs; every other reconfiguration
     * increments the epoch by one.
     */
    public boolean isOfRecovery() {
        return previous != null && epoch() != previous.epoch() + 1;
    }

    /** How many of the previous members a state transfer needs while no member is active (protocol.md T1, V4). */
    public int sourcesNeeded() {
        Configuration sources = Objects.requireNonNull(previous);
        return isOfRecovery() ? sources.members().size() : sources.half();
    }

    /**
     * The tie-breaker, whose vote decides an even split in a reconfiguration (protocol.md C11): the nearest member that
     * was also in the previous configuration.
     */
    public Member tieBreaker() {
        return current.members().stream().filter(member -> previous == null || previous.contains(member)).findFirst()
                .orElseGet(() -> current.members().getFirst());
    }

    /** Whether this is newer than another. */
    public boolean isNewerThan(ConfigurationTransition other) {
        return isAfter(other.epoch());
    }

    /** Whether the current epoch is later than the given one. Epochs are unsigned. */
    public boolean isAfter(int epoch) {
        return Integer.compareUnsigned(epoch(), epoch) > 0;
    }
}
