package io.kadmos.cli.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

import io.kadmos.cli.common.Failure;
import io.kadmos.format.Json;

/** An earlier file that a new backup would replace or delete. */
record BackupFile(Path path) {

    private static final String MARK = "-inconsistent";

    /** The name beside a file under which a backup is kept that is not consistent. */
    static Path inconsistent(Path file) {
        return file.resolveSibling(String.valueOf(file.getFileName())
                .replaceFirst("(?i)(\\.(ndjson|jsonl?))?(\\.gz)?$", MARK + "$0"));
    }

    /**
     * Checks that a backup may take the place of this file, which may be missing or have any content.
     *
     * @throws Failure if the file has keys, and the backup has none or is of another cluster
     */
    void requireReplaceableBy(BackupScan backup) throws IOException {
        if (!Files.exists(path)) {
            return;
        }
        Optional<String> cluster;
        try (InputStream in = Files.newInputStream(path)) {
            cluster = clusterOfFirstKey(in);
        }
        if (cluster.isPresent() && (backup.keys() == 0 || !cluster.get().equals(backup.clusterId()))) {
            throw new Failure("the new backup " + (backup.keys() == 0 ? "has no keys" : "is of another cluster")
                    + ", and would take the place of " + path + ", which has keys; nothing was changed. If that is"
                    + " intended, move the old file away");
        }
    }

    /** Whether the file is a backup with at least one key. */
    boolean hasKeys() throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            return clusterOfFirstKey(in).isPresent();
        }
    }

    /** Whether the file is missing, or is anything but a complete backup that may be consistent. */
    boolean mayYieldToInconsistent() throws IOException {
        if (!Files.exists(path)) {
            return true;
        }
        try (InputStream in = Files.newInputStream(path)) {
            try {
                return !new BackupScan(in).readToEnd().consistency().orElse(true);
            } catch (IOException _) { // no restore would accept the file
                return true;
            }
        }
    }

    /** The cluster ID of a backup; empty if it has no key, or is no backup. */
    private static Optional<String> clusterOfFirstKey(InputStream in) {
        try {
            BackupScan scan = new BackupScan(in);
            for (Json line = scan.next(); line != null; line = scan.next()) {
                if (line.has("key")) {
                    return Optional.of(scan.clusterId());
                }
            }
            return Optional.empty();
        } catch (IOException _) { // as for the empty file of mktemp
            return Optional.empty();
        }
    }
}
