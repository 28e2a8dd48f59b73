package io.kadmos.platform.rocksdb;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.kadmos.dht.runtime.Disk.Reading;

/**
 * Reads the rows of a listing. They are scattered over the database, so one page can take a thousand disk reads. These
 * run in parallel and on their own threads, where the reads of other requests do not wait behind them. Thread-safe.
 */
final class BatchReader implements AutoCloseable {

    private static final int THREADS = 4;
    /** Fewer keys are not worth waking another thread for. */
    private static final int MIN_SHARE = 32;

    private final RocksStore store;
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS,
            Thread.ofPlatform().name("disk-lister-", 0).factory());

    BatchReader(RocksStore store) {
        this.store = store;
    }

    /** Reads at least one key. One of the threads delivers a list in the order of the keys, which allows updates. */
    void read(List<byte[]> keys, Consumer<List<Reading>> done) {
        int share = Math.max(MIN_SHARE, Math.ceilDiv(keys.size(), THREADS));
        List<Reading> readings = Arrays.asList(new Reading[keys.size()]);
        AtomicInteger unread = new AtomicInteger(keys.size());
        for (int first = 0; first < keys.size(); first += share) {
            int from = first;
            int to = Math.min(from + share, keys.size());
            threads.execute(() -> {
                Collections.copy(readings.subList(from, to), store.readAll(keys.subList(from, to)));
                if (unread.addAndGet(from - to) == 0) {
                    done.accept(readings);
                }
            });
        }
    }

    /** Waits for the reads that were requested. */
    @Override
    public void close() {
        threads.close();
    }
}
