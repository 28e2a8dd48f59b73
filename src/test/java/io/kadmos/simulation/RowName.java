package io.kadmos.simulation;

import java.util.Arrays;

/** A disk key, compared bytewise as on a disk. */
record RowName(@SuppressWarnings("ArrayRecordComponent") byte[] bytes) implements Comparable<RowName> {

    private static final byte ROWS = 'r';
    private static final byte SLOT_STATES = 'c';

    /** Whether this is the key of a record, rather than of metadata, a digest or an expiry entry. */
    boolean isRecord() {
        return bytes.length > 0 && bytes[0] == ROWS;
    }

    /** Whether this is the key of a slot state. */
    boolean isSlotState() {
        return bytes.length > 0 && bytes[0] == SLOT_STATES;
    }

    @Override
    public int compareTo(RowName other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RowName name && Arrays.equals(bytes, name.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }
}
