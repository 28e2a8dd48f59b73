package io.kadmos.dht.message;

import java.util.List;

import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.RecordHeader;

/** Range checks shared by several messages. A value out of range causes an {@link IllegalArgumentException}. */
final class Bounds {

    /** The greatest epoch allowed in a message, unsigned. It leaves 2^24 further epochs before an overflow. */
    static final int MAX_EPOCH = -1 << 24;
    /** The maximum chain length: a million writes per second for 100,000 years. */
    static final long MAX_CHAIN = 1L << 62;

    private Bounds() {}

    /** Checks a list's maximum size and copies the list. */
    static <T> List<T> atMost(int most, List<T> values, String what) {
        if (values.size() > most) {
            throw new IllegalArgumentException(values.size() + " " + what);
        }
        return List.copyOf(values);
    }

    /** Checks that a number is a valid HLC timestamp (protocol.md W14). */
    static void reading(long hlc) {
        if (!HybridClock.isReading(hlc)) {
            throw new IllegalArgumentException("HLC timestamp is out of range: " + Long.toUnsignedString(hlc));
        }
    }

    /** Checks the numbers in a record header, which this node increments or converts to times (protocol.md W14). */
    static void header(RecordHeader header) {
        reading(header.accepted().hlc());
        reading(header.version().hlc());
        header.history().newest().forEach(applied -> reading(applied.version().hlc()));
        if (header.history().chainCount() > MAX_CHAIN || header.expiresAtMillis() < 0
                || header.expiresAtMillis() > HybridClock.time(HybridClock.MAX_READING).toEpochMilli()) {
            throw new IllegalArgumentException(
                    "record header is out of range: chainCount=" + header.history().chainCount() + " expiry="
                            + header.expiresAtMillis());
        }
    }

    /** Checks that an epoch can still be incremented. */
    static void epoch(int epoch) {
        if (Integer.compareUnsigned(epoch, MAX_EPOCH) > 0) {
            throw new IllegalArgumentException("epoch is out of range: " + Integer.toUnsignedString(epoch));
        }
    }

    /** Checks that a number is within an inclusive range. */
    static void between(int least, int number, int most, String what) {
        if (number < least || number > most) {
            throw new IllegalArgumentException(number + " " + what);
        }
    }

    /** Checks that a number is 0 or more. */
    static void notNegative(long number, String what) {
        if (number < 0) {
            throw new IllegalArgumentException(what + " " + number);
        }
    }
}
