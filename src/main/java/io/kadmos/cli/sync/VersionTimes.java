package io.kadmos.cli.sync;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.Locale;

/**
 * The times of versions. A version begins with the milliseconds of its write and a counter, which orders the writes of
 * one millisecond. The counter becomes nanoseconds just before that millisecond, so that a time can lie between any two
 * writes, and a whole millisecond includes all its writes.
 */
final class VersionTimes {

    /** The digits of a version that make up its time. The links of a history have only these. */
    static final int DIGITS = 16;
    private static final int DIGITS_OF_MILLIS = 12;
    private static final int COUNTS = 1 << 16;
    private static final DateTimeFormatter MILLIS = new DateTimeFormatterBuilder().appendInstant(3)
            .toFormatter(Locale.ROOT);

    private VersionTimes() {}

    static Instant of(String version) {
        return millisOf(version).minusNanos(COUNTS - HexFormat.fromHexDigits(version, DIGITS_OF_MILLIS, DIGITS));
    }

    private static Instant millisOf(String version) {
        return Instant.ofEpochMilli(HexFormat.fromHexDigitsToLong(version, 0, DIGITS_OF_MILLIS));
    }

    /** A node that has no trusted time marks its versions, because their times may be far in the past. */
    static boolean isDated(String version) {
        return !version.endsWith("0000");
    }

    /** The last whole millisecond before a write, or the time of the previous write if that is later. */
    static Instant before(Instant write, Instant previous) {
        Instant whole = write.truncatedTo(ChronoUnit.MILLIS);
        return previous.isAfter(whole) && previous.isBefore(write) ? previous : whole;
    }

    static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    static String textOf(String version) {
        return text(millisOf(version));
    }

    static String text(Instant time) {
        return time.equals(time.truncatedTo(ChronoUnit.MILLIS)) ? MILLIS.format(time) : time.toString();
    }
}
