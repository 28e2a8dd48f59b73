package io.kadmos.platform.rocksdb;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Slice;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;

/**
 * Finds out which keys have their values in which blob files. A table that is read apart from its database returns the
 * reference to a blob instead of the value:
 *
 * <pre>
 * 0x01 | varint file number | varint offset | varint stored length | u8 compression
 * </pre>
 *
 * The results only choose which values to write again, so a stale reference, or a small value that looks like a
 * reference, costs one needless write. Blocks.
 */
final class BlobReferences {

    private static final byte TYPE = 1;
    private static final int MAX_REFERENCE_BYTES = 32;
    private static final int RECORD_HEADER_BYTES = 32;
    private static final int VARINT_BITS = 7;

    private final RocksDB database;
    private final Options options;

    BlobReferences(RocksDB database, Options options) {
        this.database = database;
        this.options = options;
    }

    /** A key, the number of the blob file that holds its value, and the bytes that it takes in that file. */
    @SuppressWarnings("ArrayRecordComponent")
    record Reference(byte[] key, long file, long bytes) {}

    /** Reports the references of all tables from one key (inclusive) to another (exclusive). */
    void forEach(byte[] from, byte[] to, Consumer<Reference> found) throws RocksDBException {
        database.disableFileDeletions();
        try (Slice end = new Slice(to);
                ReadOptions reading = new ReadOptions().setFillCache(false).setIterateUpperBound(end)) {
            for (LiveFileMetaData table : database.getLiveFilesMetaData()) {
                if (Arrays.compareUnsigned(table.smallestKey(), to) < 0
                        && Arrays.compareUnsigned(table.largestKey(), from) >= 0) {
                    read(table, from, reading, found);
                }
            }
        } finally {
            database.enableFileDeletions();
        }
    }

    private void read(LiveFileMetaData table, byte[] from, ReadOptions reading, Consumer<Reference> found)
            throws RocksDBException {
        try (SstFileReader reader = new SstFileReader(options)) {
            reader.open(table.path() + table.fileName());
            try (SstFileReaderIterator entries = reader.newIterator(reading)) {
                for (entries.seek(from); entries.isValid() && !Thread.currentThread().isInterrupted(); entries.next()) {
                    parse(entries).ifPresent(found);
                }
                entries.status();
            }
        }
    }

    private static Optional<Reference> parse(SstFileReaderIterator entry) {
        ByteBuffer value = ByteBuffer.wrap(entry.value());
        if (!value.hasRemaining() || value.remaining() > MAX_REFERENCE_BYTES || value.get() != TYPE) {
            return Optional.empty();
        }
        long file = varint(value);
        long offset = varint(value);
        long length = varint(value);
        byte[] key = entry.key();
        return value.remaining() == 1 && offset > RECORD_HEADER_BYTES
                ? Optional.of(new Reference(key, file, RECORD_HEADER_BYTES + key.length + length))
                : Optional.empty();
    }

    private static long varint(ByteBuffer in) {
        long number = 0;
        for (int shift = 0; in.hasRemaining(); shift += VARINT_BITS) {
            byte next = in.get();
            number |= (long) (next & Byte.MAX_VALUE) << shift;
            if (next >= 0) {
                break;
            }
        }
        return number;
    }
}
