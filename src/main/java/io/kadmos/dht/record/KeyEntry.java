package io.kadmos.dht.record;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;

/**
 * One row of a replica's key listing.
 *
 * @param summary the record's summary; null if the row is corrupt, and therefore neither present nor absent
 *     (protocol.md R14)
 */
public record KeyEntry(Key key, @Nullable Summary summary) {

    /** The key is required. */
    public KeyEntry {
        Objects.requireNonNull(key);
    }

    /** Whether the key may have a value: the replica has one, or the row is corrupt. */
    public boolean mayHaveValue() {
        return summary == null || summary.hasValue();
    }
}
