package io.kadmos.dht.storage;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;

/**
 * The rows in memory, evicted in least-recently-used order. The chunks of large values have a separate, smaller budget:
 * a stream touches each chunk once, and would otherwise evict every other row within a second. Event loop only.
 */
final class RowCache {

    /** The budget of chunks is this fraction of the other rows' budget. */
    private static final int CHUNK_FRACTION = 4;

    private final Pool ordinary;
    private final Pool chunks;

    RowCache(long budgetBytes) {
        ordinary = new Pool(budgetBytes);
        chunks = new Pool(budgetBytes / CHUNK_FRACTION);
    }

    private static final class Pool {

        private final Map<Key, Row> rows = new LinkedHashMap<>(1024, 0.75f, true);
        private final long budgetBytes;
        private long usedBytes;

        private Pool(long budgetBytes) {
            this.budgetBytes = budgetBytes;
        }

        private void trim(Predicate<Row> mayLeave, Consumer<Row> evicted) {
            for (Iterator<Row> oldest = rows.values().iterator(); usedBytes > budgetBytes && oldest.hasNext();) {
                Row row = oldest.next();
                if (mayLeave.test(row)) {
                    oldest.remove();
                    usedBytes -= row.footprintBytes();
                    evicted.accept(row);
                }
            }
        }
    }

    @Nullable Row get(Key key) {
        return pool(key).rows.get(key);
    }

    /** Adds a row whose key is not cached. */
    void add(Row row) {
        pool(row.key()).rows.put(row.key(), row);
        resized(row, 0);
    }

    /** Removes a row, and returns whether it was cached. */
    boolean remove(Row row) {
        Pool pool = pool(row.key());
        boolean wasCached = pool.rows.remove(row.key(), row);
        pool.usedBytes -= wasCached ? row.footprintBytes() : 0;
        return wasCached;
    }

    /** Accounts for a cached row whose size has changed. */
    void resized(Row row, int bytesBefore) {
        pool(row.key()).usedBytes += row.footprintBytes() - bytesBefore;
    }

    /** Evicts rows until both budgets are met or no other row may leave. */
    void trim(Predicate<Row> mayLeave, Consumer<Row> evicted) {
        ordinary.trim(mayLeave, evicted);
        chunks.trim(mayLeave, evicted);
    }

    /** The approximate size of all cached rows, in bytes. */
    long usedBytes() {
        return ordinary.usedBytes + chunks.usedBytes;
    }

    private Pool pool(Key key) {
        return key.isChunk() ? chunks : ordinary;
    }
}
