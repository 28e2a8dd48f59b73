package io.kadmos.dht.storage;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.RecordCodec;
import io.kadmos.dht.record.StoredRecord;

/**
 * Encodes a row. A row that is read from the disk starts with the record's accepted ballot as its promise.
 *
 * <pre>
 * format 1   0x01 | record | CRC-32C
 * format 2   0x02 | record with an empty value | u32 length of the value | CRC-32C of the value | CRC-32C
 * </pre>
 *
 * The value of a row of format 2 is in the body table, without any framing (protocol.md R25).
 */
final class RowFormat {

    private static final byte INLINE = 1;
    private static final byte SEPARATE = 2;

    private RowFormat() {}

    /** A row of format 1, which contains the value. */
    static byte[] write(StoredRecord record) {
        ByteBuffer buffer = ByteBuffer.allocate(1 + RecordCodec.size(record) + Checksum.BYTES).put(INLINE);
        RecordCodec.write(record, buffer);
        Checksum.seal(buffer.array());
        return buffer.array();
    }

    /** A row of format 2, which refers to the value. */
    static byte[] writeWithoutValue(StoredRecord record) {
        Body body = record.body();
        StoredRecord rest = new StoredRecord(record.header(),
                new Body(body.contentType(), body.contentEncoding(), Bytes.EMPTY));
        ByteBuffer buffer = ByteBuffer.allocate(1 + RecordCodec.size(rest) + Integer.BYTES + 2 * Checksum.BYTES);
        RecordCodec.write(rest, buffer.put(SEPARATE));
        buffer.putInt(body.value().length()).putInt(Checksum.of(body.value().array()));
        Checksum.seal(buffer.array());
        return buffer.array();
    }

    /** Decodes a row of either format; empty if the bytes are corrupt in any way (protocol.md R14). */
    static Optional<StoredRow> read(byte[] array) {
        return Checksum.verify(array).flatMap(RowFormat::parse);
    }

    private static Optional<StoredRow> parse(ByteBuffer buffer) {
        try {
            Optional<StoredRow> row = switch (buffer.get()) {
                case INLINE -> Optional.of(new StoredRow.Inline(RecordCodec.readRecord(buffer)));
                case SEPARATE ->
                    Optional.of(new StoredRow.Separate(RecordCodec.readRecord(buffer), buffer.getInt(),
                            buffer.getInt()));
                default -> Optional.empty();
            };
            return buffer.hasRemaining() ? Optional.empty() : row;
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            return Optional.empty();
        }
    }
}
