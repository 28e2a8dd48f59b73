package io.kadmos.dht.record;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a data directory: 128 random bits, generated when the directory is created. A node with a new disk ID is a
 * new member (protocol.md C2).
 */
public record DiskId(long high, long low) implements Comparable<DiskId> {

    /**
     * Reads {@link #hex()} back.
     *
     * @throws IllegalArgumentException if the text is anything else
     */
    public static DiskId parse(String hex) {
        if (hex.length() != 32) {
            throw new IllegalArgumentException("disk ID must be 32 hexadecimal digits: " + hex);
        }
        return new DiskId(HexFormat.fromHexDigitsToLong(hex, 0, 16), HexFormat.fromHexDigitsToLong(hex, 16, 32));
    }

    /** 32 lower-case hexadecimal characters. */
    public String hex() {
        return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
    }

    /** Implemented explicitly for speed; see {@link io.kadmos.dht.id.Id#equals}. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DiskId that && high == that.high && low == that.low;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(high) + Long.hashCode(low);
    }

    @Override
    public int compareTo(DiskId other) {
        int order = Long.compareUnsigned(high, other.high);
        return order != 0 ? order : Long.compareUnsigned(low, other.low);
    }
}
