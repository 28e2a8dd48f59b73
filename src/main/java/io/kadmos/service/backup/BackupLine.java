package io.kadmos.service.backup;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.format.Json;

/** A line of a backup: first a header, then an entry for each key, last the end with the number of keys. */
public sealed interface BackupLine {

    /**
     * The cluster of the backup, and the time at which the export began.
     *
     * @param prefix that of all keys; empty for a full export, and if 0.13.0 or an earlier version wrote the backup
     * @param access the stored tokens and policies, which only a full export has, and which an import does not restore
     */
    record Header(String cluster, String clusterId, Instant startedAt, String prefix,
            Optional<Json> access) implements BackupLine {

        public Header(String cluster, String clusterId, Instant startedAt) {
            this(cluster, clusterId, startedAt, "", Optional.empty());
        }
    }

    /** A key and its value. */
    record Entry(Key key, Body body, @Nullable Instant expiresAt) implements BackupLine {}

    /** Precedes the first large value, and raises the version of the format to 2. */
    record SecondVersion() implements BackupLine {}

    /** A key whose value follows in chunks. */
    record LargeEntry(Key key, String contentType, String contentEncoding, int length,
            @Nullable Instant expiresAt) implements BackupLine {}

    /** The next part of a large value. */
    record Chunk(Bytes bytes) implements BackupLine {}

    /** Replaces the remaining chunks of a large value that the export could not read. */
    record Aborted(String reason) implements BackupLine {}

    /**
     * The last line of a finished export.
     *
     * @param keys the number of keys exported
     * @param missing the number of keys omitted because too many copies are corrupt, or a chunk is unreadable
     * @param damaged the first {@value #MAX_DAMAGED} omitted keys
     * @param gaps slots that may have had more keys, in corrupt disk blocks
     * @param isInconsistent whether the keys are known not to be those of one moment
     */
    record End(long keys, long missing, List<String> damaged, List<Integer> gaps,
            boolean isInconsistent) implements BackupLine {

        static final int MAX_DAMAGED = 100;

        /** Copies the lists. */
        public End {
            damaged = List.copyOf(damaged);
            gaps = List.copyOf(gaps);
        }

        /** The last line of a backup that lacks nothing. */
        public End(long keys) {
            this(keys, 0, List.of(), List.of(), false);
        }

        /** Whether the export had to leave keys out. */
        public boolean isPartial() {
            return missing > 0 || !gaps.isEmpty();
        }
    }

    /** The last line of a backup whose export failed. */
    record Broken(String error) implements BackupLine {}
}
