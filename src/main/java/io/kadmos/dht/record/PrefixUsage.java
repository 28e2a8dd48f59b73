package io.kadmos.dht.record;

import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;

/**
 * The size of the values under a prefix (protocol.md P1). Immutable and thread-safe.
 *
 * @param bytes one copy of each key and value, plus {@value #ROW_BYTES} bytes per key
 * @param evictableBytes the part of the bytes that was written under a cache policy
 */
public record PrefixUsage(long keys, long bytes, long evictableBytes) {

    public static final PrefixUsage NONE = new PrefixUsage(0, 0, 0);
    /** About what a row and its index entries take, so that empty values count too. */
    public static final int ROW_BYTES = 128;

    /** The usage of one row; the summary is null if the row is absent or corrupt. */
    public static PrefixUsage of(Key key, @Nullable Summary row) {
        if (row == null || !row.unlocked().hasValue()) {
            return NONE;
        }
        long bytes = bytesOf(key, row.bytes());
        return new PrefixUsage(1, bytes, isEvictable(row) ? bytes : 0);
    }

    /** The bytes that a value of this length counts for. */
    public static long bytesOf(Key key, long length) {
        return key.length() + length + ROW_BYTES;
    }

    static boolean isEvictable(Summary row) {
        return row.header().expiresAtMillis() != RecordHeader.NEVER && Marks.parse(row.contentType()).isCacheEntry();
    }

    /** The sum of each figure. */
    public PrefixUsage plus(PrefixUsage other) {
        return new PrefixUsage(keys + other.keys, bytes + other.bytes, evictableBytes + other.evictableBytes);
    }

    /** The difference of each figure, which may be negative. */
    public PrefixUsage minus(PrefixUsage other) {
        return new PrefixUsage(keys - other.keys, bytes - other.bytes, evictableBytes - other.evictableBytes);
    }

    /** Each figure times a factor, and at least 0. */
    public PrefixUsage times(double factor) {
        return new PrefixUsage(Math.max(0, Math.round(keys * factor)), Math.max(0, Math.round(bytes * factor)),
                Math.max(0, Math.round(evictableBytes * factor)));
    }
}
