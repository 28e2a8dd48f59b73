package io.kadmos.dht.record;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;

/**
 * One row of a replica's key listing.
 *
 * @param summary the record's summary; null if the row is corrupt, and therefore neither present nor absent
 *     (protocol.md R14)
 * @param body the record's body; null unless it is small and the gateway requested it (protocol.md R21)
 * @param isConfirmed whether the record is of an older epoch, and all members began this epoch with it
 */
public record KeyEntry(Key key, @Nullable Summary summary, @Nullable Body body, boolean isConfirmed) {

    /** The largest value that a listing carries. */
    public static final int MAX_VALUE_BYTES = 4 << 10;

    /** The key is required, and a body must fit the summary. */
    public KeyEntry {
        Objects.requireNonNull(key);
        if (body != null && (summary == null || !summary.hasValue() || summary.bytes() != body.value().length()
                || !isListable(body))) {
            throw new IllegalArgumentException("a listed body must be the small value of its row");
        }
    }

    /** A row without a confirmation. */
    public KeyEntry(Key key, @Nullable Summary summary, @Nullable Body body) {
        this(key, summary, body, false);
    }

    /** A row without its body. */
    public KeyEntry(Key key, @Nullable Summary summary) {
        this(key, summary, null);
    }

    /** This row with a confirmation. */
    public KeyEntry confirmed() {
        return new KeyEntry(key, summary, body, true);
    }

    /** Whether a listing may carry this body. A manifest is not the value that it describes. */
    public static boolean isListable(Body body) {
        return body.value().length() <= MAX_VALUE_BYTES && !Manifest.isIn(body);
    }

    /** Whether the key may have a value: the replica has one, or the row is corrupt. */
    public boolean mayHaveValue() {
        return summary == null || summary.hasValue();
    }
}
