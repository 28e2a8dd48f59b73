package io.kadmos.http.backup;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;

/** A line of a backup: first a header, then an entry for each key, last the end with the number of keys. */
sealed interface BackupLine {

    /** The cluster of the backup, and the time at which the export began. */
    record Header(String cluster, String clusterId, Instant startedAt) implements BackupLine {}

    /** A key and its value. */
    record Entry(Key key, Body body, @Nullable Instant expiresAt) implements BackupLine {}

    /**
     * The last line of a finished export.
     *
     * @param keys the number of keys exported
     * @param missing the number of keys omitted because too many copies are corrupt
     * @param damaged the first {@value #MAX_DAMAGED} omitted keys
     * @param gaps slots that may have had more keys, in corrupt disk blocks
     */
    record End(long keys, long missing, List<String> damaged, List<Integer> gaps) implements BackupLine {

        static final int MAX_DAMAGED = 100;

        /** Copies the lists. */
        public End {
            damaged = List.copyOf(damaged);
            gaps = List.copyOf(gaps);
        }

        /** The last line of a backup that lacks nothing. */
        public End(long keys) {
            this(keys, 0, List.of(), List.of());
        }
    }

    /** The last line of a backup whose export failed. */
    record Broken(String error) implements BackupLine {}
}
