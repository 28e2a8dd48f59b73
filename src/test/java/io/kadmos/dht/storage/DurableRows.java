package io.kadmos.dht.storage;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.runtime.Disk;

/** Decodes the durable contents of a node's disk, for tests that inspect disks from outside the node. */
public final class DurableRows {

    private DurableRows() {}

    /** The disk key of a key's row. */
    public static byte[] nameOf(Slot slot, Key key) {
        return Layout.row(slot, key);
    }

    /** Extracts the key from the disk key of a row. */
    public static Key keyOf(byte[] name) {
        return Layout.keyOfRow(name);
    }

    /** Decodes an entry of the key index if it is that of a hidden tombstone. */
    public static Optional<TombstoneEntry> readHidden(byte[] name, byte @Nullable [] value) {
        return Optional.ofNullable(value).map(bytes -> TombstoneEntry.of(new Disk.Entry(name, bytes)))
                .filter(TombstoneEntry::isHidden);
    }

    /** The disk key of the bootstrap record. */
    public static byte[] nameOfBootstrapRecord() {
        return Layout.metadataKey("formation");
    }

    /** Decodes a bootstrap record, without its flags; empty if it is missing or corrupt. */
    public static Optional<BootstrapRecord> readBootstrapRecord(byte @Nullable [] value) {
        return Optional.ofNullable(value).flatMap(Checksum::verify).map(MetadataFormat::readBootstrapRecord);
    }

    /** The disk key under which a member stores the disk ID of the bootstrap coordinator that it follows. */
    public static byte[] nameOfCoordinator() {
        return Layout.metadataKey("former");
    }

    /** The disk key of a slot's state. */
    public static byte[] nameOf(Slot slot) {
        return Layout.slotState(slot);
    }

    /** Extracts the slot from the disk key of a slot state. */
    public static Slot slotOfState(byte[] name) {
        return Layout.slotOf(name);
    }

    /** The disk key of another disk's write watermark. */
    public static byte[] nameOfMark(Member member) {
        return Layout.watermark(member);
    }

    /** Decodes the number in a write watermark or node metadata entry. */
    public static long readNumber(byte[] value) {
        return Checksum.verify(value).orElseThrow().getLong();
    }

    /** Encodes a number as a write watermark or node metadata entry. */
    public static byte[] writeNumber(long number) {
        return Checksum.append(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    /** The disk key of the promise ceiling, which is stored as a number. */
    public static byte[] nameOfPromiseCeiling() {
        return Layout.metadataKey("promise-ceiling");
    }

    /** Decodes a slot state. */
    public static SlotState readState(byte[] value) {
        return SlotStateFormat.read(value).orElseThrow();
    }

    /** The disk key of the value that is stored apart from a row. */
    public static byte[] nameOfBody(byte[] rowName) {
        return Layout.body(rowName);
    }

    /** Decodes a row and its separate value, if it has one; empty if either is corrupt or the value is missing. */
    public static Optional<StoredRecord> read(byte[] row, byte @Nullable [] value) {
        return RowFormat.read(row).flatMap(stored -> switch (stored) {
            case StoredRow.Inline(var record) -> Optional.of(record);
            case StoredRow.Separate separate -> Optional.ofNullable(value).flatMap(separate::with);
        });
    }

    /** The metadata of a member of the oldest kind of cluster: its confirmed bootstrap record, without flags. */
    public static List<Disk.Entry> ofOldBootstrap(BootstrapRecord record) {
        return List.of(new Disk.Entry(nameOfBootstrapRecord(), Checksum.append(MetadataFormat.bootstrapRecord(record))),
                new Disk.Entry(Layout.metadataKey("formation-confirmed"), writeNumber(1)));
    }

    /** The key of a slot's digest. */
    public static byte[] nameOfDigest(Slot slot) {
        return Layout.digest(slot);
    }

    /** The number of rows that a digest counts. */
    public static int readRowCount(byte[] digest) {
        return ByteBuffer.wrap(digest).getInt(Long.BYTES);
    }
}
