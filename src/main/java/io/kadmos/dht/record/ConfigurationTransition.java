package io.kadmos.dht.record;

import org.jspecify.annotations.Nullable;

/**
 * A configuration of a slot, and the previous configuration, from whose members it takes over the rows
 * (protocol.md §6).
 *
 * @param previous the configuration before; null if the cluster began with the current one
 */
public record ConfigurationTransition(@Nullable Configuration previous, Configuration current) {

    /** Checks that the epoch is greater than the previous one. */
    public ConfigurationTransition {
        if (previous != null && Integer.compareUnsigned(previous.epoch(), current.epoch()) >= 0) {
            throw new IllegalArgumentException("epoch " + current.epoch() + " does not follow " + previous.epoch());
        }
    }

    /** The epoch of the current configuration. */
    public int epoch() {
        return current.epoch();
    }

    /**
     * Whether an operator had the slot begin anew (protocol.md V3): a recovery leaps over epochs, every other change
     * begins the next one.
     */
    public boolean isOfRecovery() {
        return previous != null && epoch() != previous.epoch() + 1;
    }

    /**
     * The member whose vote decides between two halves of the present members when they decide on the next ones
     * (protocol.md C11): the nearest one that was a member before.
     */
    public Member senior() {
        return current.members().stream().filter(member -> previous == null || previous.contains(member)).findFirst()
                .orElseGet(() -> current.members().getFirst());
    }

    /** Whether this is newer than another. */
    public boolean isNewerThan(ConfigurationTransition other) {
        return isAfter(other.epoch());
    }

    /** Whether it begins a later epoch than this one; epochs are unsigned. */
    public boolean isAfter(int epoch) {
        return Integer.compareUnsigned(epoch(), epoch) > 0;
    }
}
