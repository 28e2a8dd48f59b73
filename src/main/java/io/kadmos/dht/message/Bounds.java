package io.kadmos.dht.message;

import java.util.List;

import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.RecordHeader;

/** Bounds that several messages check; a value out of bounds is an {@link IllegalArgumentException}. */
final class Bounds {

    /** The greatest epoch that a message may tell, unsigned: from here on 2^24 more can follow without an overflow. */
    static final int MAX_EPOCH = -1 << 24;
    /** The most writes in a chain: a million in each second of a hundred thousand years. */
    static final long MAX_CHAIN = 1L << 62;

    private Bounds() {}

    /** Checks that a list has at most so many elements, and copies it. */
    static <T> List<T> atMost(int most, List<T> values, String what) {
        if (values.size() > most) {
            throw new IllegalArgumentException(values.size() + " " + what);
        }
        return List.copyOf(values);
    }

    /** Checks that a number can be a reading of a hybrid clock (protocol.md W14). */
    static void reading(long hlc) {
        if (!HybridClock.isReading(hlc)) {
            throw new IllegalArgumentException("clock reading " + Long.toUnsignedString(hlc));
        }
    }

    /** Checks the numbers of an outline, which this node counts on from and makes times of (protocol.md W14). */
    static void header(RecordHeader header) {
        reading(header.accepted().hlc());
        reading(header.version().hlc());
        header.history().newest().forEach(applied -> reading(applied.version().hlc()));
        if (header.history().chainCount() > MAX_CHAIN || header.expiresAtMillis() < 0
                || header.expiresAtMillis() > HybridClock.time(HybridClock.MAX_READING).toEpochMilli()) {
            throw new IllegalArgumentException("a chain of " + header.history().chainCount() + " writes, expiry "
                    + header.expiresAtMillis());
        }
    }

    /** Checks that an epoch leaves room for further ones. */
    static void epoch(int epoch) {
        if (Integer.compareUnsigned(epoch, MAX_EPOCH) > 0) {
            throw new IllegalArgumentException("epoch " + Integer.toUnsignedString(epoch));
        }
    }

    /** Checks that a number lies between two others, or is one of them. */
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
