package io.kadmos.dht.message;

import java.util.Collection;
import java.util.Objects;

import io.kadmos.dht.record.SlotEpoch;

/**
 * A digest of a replica's contents for one slot and epoch. Equal rows have equal digests.
 *
 * @param digest the sum of the hashes of all rows
 */
public record SlotDigest(SlotEpoch where, long digest) {

    /** The SplitMix64 constant: an odd number with well-distributed bits. */
    private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

    /** The slot is required. */
    public SlotDigest {
        Objects.requireNonNull(where);
    }

    /** An order-dependent digest of slots and their epochs. */
    public static long of(Collection<SlotEpoch> slots) {
        long digest = 0;
        for (SlotEpoch each : slots) {
            digest = digest * MULTIPLIER + ((long) each.slot().index() << Integer.SIZE | (each.epoch() & 0xffffffffL));
            digest ^= digest >>> Integer.SIZE;
        }
        return digest;
    }
}
