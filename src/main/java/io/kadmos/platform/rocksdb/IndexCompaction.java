package io.kadmos.platform.rocksdb;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.storage.KeyOrder;

/**
 * Compacts the key index after many of its entries were hidden or removed. RocksDB keeps the obsolete versions of such
 * entries, and a listing steps over all of them in its range. Only further writes would make RocksDB compact them by
 * itself. Thread-safe.
 */
final class IndexCompaction {

    /** Fewer entries cost a listing only milliseconds. */
    static final long MIN_ENTRIES = 10_000;
    /** Limits the work per entry. */
    private static final long REWRITTEN_BYTES_PER_ENTRY = 1 << 10;
    /** About how much else a compaction rewrites, because it shares tables with the index. */
    private static final long NEIGHBOUR_BYTES = 128 << 20;
    /** Entries change in bursts, and one compaction should follow the whole burst. */
    private static final Duration QUIET = Duration.ofSeconds(3);
    /** A burst that does not end needs this many times as many entries. */
    private static final int BURST_FACTOR = 8;
    private static final byte[] FIRST_KEY = KeyOrder.firstKey();
    private static final byte[] END_KEY = KeyOrder.endKey();

    private final RocksDB database;
    private final CompactRangeOptions options;
    private final AtomicLong obsolete = new AtomicLong();
    private volatile long countedNanos;

    IndexCompaction(RocksDB database, CompactRangeOptions options) {
        this.database = database;
        this.options = options;
    }

    /** Counts an entry of a batch if it hides or removes an entry of the index. */
    void count(Edit edit) {
        if (KeyOrder.hidesOrRemovesAnEntry(edit)) {
            countedNanos = System.nanoTime();
            obsolete.incrementAndGet();
        }
    }

    boolean isDue(long tablesBytes) {
        long weighted = obsolete.get() / (System.nanoTime() - countedNanos < QUIET.toNanos() ? BURST_FACTOR : 1);
        return weighted >= MIN_ENTRIES
                && weighted * REWRITTEN_BYTES_PER_ENTRY >= Math.min(tablesBytes, indexBytes() + NEIGHBOUR_BYTES);
    }

    private long indexBytes() {
        try (Slice from = new Slice(FIRST_KEY); Slice to = new Slice(END_KEY)) {
            return database.getApproximateSizes(List.of(new Range(from, to)), SizeApproximationFlag.INCLUDE_FILES)[0];
        }
    }

    /** Blocks. A failed compaction is not repeated, because only the speed of listings depends on it. */
    void run() throws RocksDBException {
        obsolete.set(0);
        database.compactRange(database.getDefaultColumnFamily(), FIRST_KEY, END_KEY, options);
    }
}
