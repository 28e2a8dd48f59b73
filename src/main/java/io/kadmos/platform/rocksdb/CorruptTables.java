package io.kadmos.platform.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The marker file of a database in which compaction has hit a corrupt block. RocksDB rejects all writes after that, and
 * would hit the block again soon after every restart. A marked database therefore runs with compaction disabled: it
 * serves all other data, but frees no disk space, and reads get slower. Thread-safe; blocks.
 */
final class CorruptTables {

    private static final Logger LOG = LoggerFactory.getLogger(CorruptTables.class);

    private final Path file;

    /** Refers to the marker of the database in this directory, whether or not the marker exists. */
    CorruptTables(Path database) {
        file = database.resolve("DAMAGED");
    }

    /** Whether the marker exists. If it does, logs what the operator should do. */
    boolean check() {
        boolean isMarked = Files.exists(file);
        if (isMarked) {
            LOG.error("the database has a corrupt block, so compaction is disabled: deletes free no disk space, and"
                    + " reads get slower; replace the data directory soon (see docs/recovery.md#corrupt-blocks), or,"
                    + " if the volume was repaired, delete {} and restart the node", file);
        }
        return isMarked;
    }

    /** Creates the marker, which takes effect at the next start. */
    void mark() {
        try {
            Files.write(file, new byte[0]);
            LOG.error("the database has a corrupt block; restart the node to serve the remaining data");
        } catch (IOException e) {
            LOG.error("the database has a corrupt block; create the empty file {} and restart the node to serve the"
                    + " remaining data (the node could not create it: {})", file, e.toString());
        }
    }
}
