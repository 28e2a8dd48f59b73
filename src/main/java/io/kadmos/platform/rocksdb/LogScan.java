package io.kadmos.platform.rocksdb;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.zip.CRC32C;

/**
 * Finds the intact records in RocksDB log files, including those after a corrupt one. RocksDB's own reader stops at a
 * corrupt record or skips the rest of its block, so it cannot show whether anything was written later.
 *
 * <p>
 * The write-ahead log and the manifest have the same format. A file consists of blocks of 32 KiB, and no record crosses
 * a block boundary. Numbers are little-endian:
 *
 * <pre>
 * record: masked CRC-32C of type and payload u32 | payload length u16 | type u8 | payload
 * </pre>
 *
 * In the write-ahead log, the payload of a record that begins a batch starts with its first sequence number.
 */
final class LogScan {

    private static final int BLOCK_BYTES = 32 << 10;
    private static final int LENGTH_OFFSET = 4;
    private static final int TYPE_OFFSET = 6;
    private static final int HEADER_BYTES = 7;
    private static final int FULL = 1;
    private static final int FIRST = 2;
    private static final int LAST = 4;
    private static final int MASK_ROTATION = 15;
    private static final int MASK_DELTA = 0xa282ead8;

    private final LongSummaryStatistics batchStarts = new LongSummaryStatistics();
    private long unreadableBytes;

    private LogScan() {}

    /** Reads whole files. Blocks. */
    static LogScan of(List<Path> files) throws IOException {
        LogScan scan = new LogScan();
        for (Path file : files) {
            try (InputStream in = Files.newInputStream(file)) {
                for (byte[] block = in.readNBytes(BLOCK_BYTES); block.length > 0; block = in.readNBytes(BLOCK_BYTES)) {
                    scan.read(ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN));
                }
            }
        }
        return scan;
    }

    /** The number of bytes that belong to no intact record. */
    long unreadableBytes() {
        return unreadableBytes;
    }

    /** The write sequence number before the first batch of a write-ahead log; 0 if it has none. */
    long editsBeforeFirstBatch() {
        return batchStarts.getCount() == 0 ? 0 : batchStarts.getMin() - 1;
    }

    /** The write sequence number before the last batch of a write-ahead log; 0 if it has none. */
    long editsBeforeLastBatch() {
        return batchStarts.getCount() == 0 ? 0 : batchStarts.getMax() - 1;
    }

    /** The last bytes of a full block are padding if they are too few for a header. */
    private void read(ByteBuffer block) {
        int end = Math.min(block.limit(), BLOCK_BYTES - HEADER_BYTES + 1);
        int offset = 0;
        while (offset < end) {
            if (isRecord(block, offset)) {
                int type = block.get(offset + TYPE_OFFSET);
                if ((type == FULL || type == FIRST) && length(block, offset) >= Long.BYTES) {
                    batchStarts.accept(block.getLong(offset + HEADER_BYTES));
                }
                offset += HEADER_BYTES + length(block, offset);
            } else {
                unreadableBytes++;
                offset++;
            }
        }
    }

    private static boolean isRecord(ByteBuffer block, int offset) {
        if (offset + HEADER_BYTES > block.limit()) {
            return false;
        }
        int type = block.get(offset + TYPE_OFFSET);
        if (type < FULL || type > LAST || offset + HEADER_BYTES + length(block, offset) > block.limit()) {
            return false;
        }
        CRC32C checksum = new CRC32C();
        checksum.update(block.slice(offset + TYPE_OFFSET, 1 + length(block, offset)));
        return Integer.rotateRight((int) checksum.getValue(), MASK_ROTATION) + MASK_DELTA == block.getInt(offset);
    }

    private static int length(ByteBuffer block, int offset) {
        return Short.toUnsignedInt(block.getShort(offset + LENGTH_OFFSET));
    }
}
