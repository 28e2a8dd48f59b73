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
 */
public record KeyEntry(Key key, @Nullable Summary summary, @Nullable Body body) {

    /** The largest value that a listing carries. The key index leads to the row of such a value in any case. */
    public static final int MAX_VALUE_BYTES = 4 << 10;

    /** The key is required, and a body must fit the summary. */
    public KeyEntry {
        Objects.requireNonNull(key);
        if (body != null && (summary == null || !summary.hasValue() || summary.bytes() != body.value().length()
                || !isListable(body))) {
            throw new IllegalArgumentException("a listed body must be the small value of its row");
        }
    }

    /** A row without its body. */
    public KeyEntry(Key key, @Nullable Summary summary) {
        this(key, summary, null);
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
