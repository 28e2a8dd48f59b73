package io.kadmos.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The mark of a database in which RocksDB has met a damaged block while it merged tables. RocksDB takes no write after
 * that, and would meet the block again soon after every start. So a database with this mark merges no tables: it serves
 * all that the block did not hold, but gives no place back, and its reads get slower. Any thread; blocks.
 */
final class DamagedTables {

    private static final Logger LOG = LoggerFactory.getLogger(DamagedTables.class);

    private final Path file;

    /** The mark of the database in this directory, whether it is there or not. */
    DamagedTables(Path database) {
        file = database.resolve("DAMAGED");
    }

    /** Whether the mark is there; if so, the log says what an operator can do. */
    boolean check() {
        boolean isMarked = Files.exists(file);
        if (isMarked) {
            LOG.error("the database has a damaged block, so it gives no place back, and reads get slower: replace its"
                    + " data directory soon, see \"When a value is damaged\" in operations.md. If the volume was mended"
                    + " instead, delete {} and start the node again", file);
        }
        return isMarked;
    }

    /** Sets the mark, which counts from the next start on. */
    void mark() {
        try {
            Files.write(file, new byte[0]);
            LOG.error("the database has a damaged block: start the node again, and it serves all that is left");
        } catch (IOException e) {
            LOG.error("the database has a damaged block: make an empty file {} and start the node again, and it serves"
                    + " all that is left; the node could not make it: {}", file, e.toString());
        }
    }
}
