package io.kadmos.platform.rocksdb;

import java.io.IOException;
import java.nio.file.Path;
import org.rocksdb.RocksDBException;

/** Merges the tables of a stopped node, as later writes would in the course of time. */
public final class OfflineCompaction {

    private static final long CACHE_BYTES = 32 << 20;

    private OfflineCompaction() {}

    /** Compacts the database in a node's data directory. */
    public static void run(Path dataDirectory) throws IOException {
        try (RocksStore store = RocksStore.open(dataDirectory.resolve("db"), true, CACHE_BYTES)) {
            store.blobs().compactAllTables();
        } catch (RocksDBException e) {
            throw new IOException("the database in " + dataDirectory + " could not be compacted", e);
        }
    }
}
