package io.kadmos.dht.record;

import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Identifies the operation that set a value: an HLC timestamp and the random number of the process that ran the
 * operation. The version is fixed for the life of the operation (protocol.md R1), and is preserved when a read or retry
 * has the record accepted again at a higher ballot. An ETag therefore changes only with a write.
 *
 * @param writer the random number. Its last 16 bits are 0 if the process had no trusted time, in which case the
 *     timestamp may be far in the past (protocol.md W14)
 */
public record Version(long hlc, long writer) implements Comparable<Version> {

    private static final HexFormat HEX = HexFormat.of();
    private static final int TEXT_LENGTH = 32;
    private static final long DATED = 0xffff;

    /** The version of a write made while the process has no trusted time. */
    public static Version undated(long hlc, long writer) {
        return new Version(hlc, writer & ~DATED);
    }

    /** The version of the tombstone that replaces an expired value. It has no writer. */
    public static Version ofExpiry(long hlc) {
        return new Version(hlc, 0);
    }

    /** The version under the lock of a key that had no record. It is no change that subscribers need to hear of. */
    public static Version ofPlaceholder(long hlc) {
        return new Version(hlc, 1);
    }

    public boolean isOfPlaceholder() {
        return writer == 1;
    }

    /** Whether this is the version of a tombstone that replaced an expired value. */
    public boolean isOfExpiry() {
        return writer == 0;
    }

    /** Reads {@link #text()} back. A text of any other form yields no version. */
    public static Optional<Version> parse(String text) {
        if (text.length() != TEXT_LENGTH || !text.chars().allMatch(Version::isLowerCaseHex)) {
            return Optional.empty();
        }
        return Optional.of(new Version(HexFormat.fromHexDigitsToLong(text, 0, TEXT_LENGTH / 2),
                HexFormat.fromHexDigitsToLong(text, TEXT_LENGTH / 2, TEXT_LENGTH)));
    }

    /** The opaque token of an ETag, without quotes: 32 hexadecimal characters. */
    public String text() {
        return HEX.toHexDigits(hlc) + HEX.toHexDigits(writer);
    }

    /** The wall-clock time of the write, to the millisecond. */
    public Instant time() {
        return HybridClock.time(hlc);
    }

    /** Whether {@link #time} comes from a trusted clock. */
    public boolean isDated() {
        return (writer & DATED) != 0;
    }

    @Override
    public int compareTo(Version other) {
        int order = Long.compareUnsigned(hlc, other.hlc);
        return order != 0 ? order : Long.compareUnsigned(writer, other.writer);
    }

    private static boolean isLowerCaseHex(int c) {
        return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
    }
}
