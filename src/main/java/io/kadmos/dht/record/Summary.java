package io.kadmos.dht.record;

import java.util.List;
import java.util.Objects;

/**
 * A record as it appears in a listing: everything except its write history and value.
 *
 * @param header without a write history
 * @param contentType empty for a tombstone
 * @param bytes the length of the value
 */
public record Summary(RecordHeader header, String contentType, int bytes) {

    private static final WriteHistory UNREPORTED = new WriteHistory(0, 0, List.of());

    /** Checks the bounds of a body. */
    public Summary {
        Objects.requireNonNull(header);
        contentType = new Body(contentType, Bytes.EMPTY).contentType();
        if (bytes < 0 || bytes > Manifest.MAX_VALUE_BYTES || (header.tombstone() && bytes > 0)) {
            throw new IllegalArgumentException("invalid value length: " + bytes + " bytes");
        }
    }

    /** The summary of a record. For a manifest, it describes the large value. */
    public static Summary of(StoredRecord stored) {
        RecordHeader header = stored.header().with(UNREPORTED);
        return Manifest.of(stored.body()).map(large -> new Summary(header, large.contentType(), large.length()))
                .orElseGet(() -> new Summary(header, stored.body().contentType(), stored.body().value().length()));
    }

    /** The state that the key has under its lock, if it has one. */
    public Summary unlocked() {
        return header.lock() == null ? this : new Summary(header.unlocked(), contentType, bytes);
    }

    /** Whether the record has a value. A locked record always has one; see {@link #unlocked}. */
    public boolean hasValue() {
        return !header.tombstone();
    }
}
