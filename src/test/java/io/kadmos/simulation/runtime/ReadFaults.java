package io.kadmos.simulation.runtime;

import org.jspecify.annotations.Nullable;

/** The entries of a {@link SimulatedDisk} that are stored intact, but cannot be read correctly. */
final class ReadFaults {

    /** Every range that contains this entry is unreadable. */
    @Nullable RowName failing;
    /** This entry is read with a flipped bit. */
    @Nullable RowName corrupted;

    /** The corrupted entry may be empty in a snapshot to which the disk was rolled back. */
    byte[] asRead(RowName name, byte[] value) {
        if (!name.equals(corrupted) || value.length == 0) {
            return value;
        }
        byte[] altered = value.clone();
        altered[altered.length / 2] ^= 1;
        return altered;
    }

    boolean failsRange(RowName from, RowName to) {
        return failing != null && failing.compareTo(from) >= 0 && failing.compareTo(to) < 0;
    }
}
