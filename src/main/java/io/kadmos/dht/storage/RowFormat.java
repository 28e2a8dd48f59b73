package io.kadmos.dht.storage;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;

import io.kadmos.dht.record.RecordCodec;
import io.kadmos.dht.record.StoredRecord;

/**
 * Encodes a row as format, record and checksum. A row that is read from the disk starts with the record's accepted
 * ballot as its promise.
 */
final class RowFormat {

    private static final byte FORMAT = 1;

    private RowFormat() {}

    static byte[] write(StoredRecord record) {
        byte[] array = new byte[1 + RecordCodec.size(record) + Checksum.BYTES];
        ByteBuffer buffer = ByteBuffer.wrap(array).put(FORMAT);
        RecordCodec.write(record, buffer);
        Checksum.seal(array);
        return array;
    }

    /** The record; empty if the bytes are corrupt in any way (protocol.md R14). */
    static Optional<StoredRecord> read(byte[] array) {
        return Checksum.verify(array).flatMap(RowFormat::parse);
    }

    private static Optional<StoredRecord> parse(ByteBuffer buffer) {
        try {
            if (buffer.get() != FORMAT) {
                return Optional.empty();
            }
            StoredRecord record = RecordCodec.readRecord(buffer);
            return buffer.hasRemaining() ? Optional.empty() : Optional.of(record);
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            return Optional.empty();
        }
    }
}
