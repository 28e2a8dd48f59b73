package io.kadmos.dht.record;

import java.util.List;
import java.util.Objects;

/**
 * What a listing tells about a record: everything but its lineage and its value.
 *
 * @param header without a lineage
 * @param contentType empty for a tombstone
 * @param bytes the length of the value
 */
public record Summary(RecordHeader header, String contentType, int bytes) {

    private static final WriteHistory UNTOLD = new WriteHistory(0, 0, List.of());

    /** Checks the bounds of a body. */
    public Summary {
        Objects.requireNonNull(header);
        contentType = new Body(contentType, Bytes.EMPTY).contentType();
        if (bytes < 0 || bytes > Body.MAX_VALUE_BYTES || (header.tombstone() && bytes > 0)) {
            throw new IllegalArgumentException("a value of " + bytes + " bytes");
        }
    }

    /** The summary of a record. */
    public static Summary of(StoredRecord stored) {
        return new Summary(stored.header().with(UNTOLD), stored.body().contentType(), stored.body().value().length());
    }

    /** Whether the record has a value. */
    public boolean hasValue() {
        return !header.tombstone();
    }
}
