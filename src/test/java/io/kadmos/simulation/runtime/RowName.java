package io.kadmos.simulation.runtime;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.storage.BodyTable;
import io.kadmos.dht.storage.DurableRows;

/** A disk key, compared bytewise as on a disk. */
public record RowName(@SuppressWarnings("ArrayRecordComponent") byte[] bytes) implements Comparable<RowName> {

    private static final byte ROWS = 'r';
    private static final byte SLOT_STATES = 'c';
    private static final byte INDEX = 'k';

    /** Whether this is the key of a record, rather than of metadata, a digest or an expiry entry. */
    public boolean isRecord() {
        return bytes.length > 0 && bytes[0] == ROWS;
    }

    /** Whether this is the key of a value that is stored apart from its row. */
    public boolean isBody() {
        return BodyTable.contains(bytes);
    }

    /** The key of the separate value of this row. */
    public RowName body() {
        return new RowName(DurableRows.nameOfBody(bytes));
    }

    /** The key of the row to which this entry belongs; the entry's own key unless it is a separate value. */
    public RowName row() {
        byte[] row = bytes.clone();
        row[0] = isBody() ? ROWS : row[0];
        return new RowName(row);
    }

    /** The record of this row on a disk; empty if the row is absent or corrupt. */
    public Optional<StoredRecord> recordIn(Map<RowName, byte[]> disk) {
        return Optional.ofNullable(disk.get(this)).flatMap(row -> DurableRows.read(row, disk.get(body())));
    }

    /** Whether this is the key of a slot state. */
    public boolean isSlotState() {
        return bytes.length > 0 && bytes[0] == SLOT_STATES;
    }

    /** Whether this is the key of an entry of the key index. */
    public boolean isIndexEntry() {
        return bytes.length > 0 && bytes[0] == INDEX;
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
