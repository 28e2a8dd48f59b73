package io.kadmos.cli.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.dht.text.Counts;
import io.kadmos.format.Json;

/** An earlier file that a new backup would replace or delete. */
record BackupFile(Path path) {

    /** A backup that has lost more than this factor of its keys is probably the result of a mistake. */
    private static final int MAX_SHRINKAGE = 10;

    /** What a complete backup has. A consistent backup is better than any other, and then one with more keys. */
    record Contents(Path file, String prefix, long keys, boolean mayBeConsistent) {

        static final Comparator<Contents> BY_VALUE = Comparator.comparing(Contents::mayBeConsistent)
                .thenComparingLong(Contents::keys);

        /** Whether a new backup of a prefix, which is empty for all keys, would be a poor substitute. */
        boolean exceeds(BackupScan backup, String newPrefix) {
            return keys > MAX_SHRINKAGE * backup.keys() || (keys > 0 && !prefix.startsWith(newPrefix));
        }

        /** The message for a file that stays because it {@link #exceeds} the new backup. */
        String keptAs(Path name, BackupScan backup) {
            return "kept the earlier backup as " + name + ", because " + (keys > MAX_SHRINKAGE * backup.keys()
                    ? "it has " + Counts.of(keys, "key") + ", and the new one has only " + backup.keys()
                    : "it covers keys outside the new prefix") + "; delete it when you no longer need it";
        }
    }

    /** The name beside a file under which a backup is kept that is not consistent. */
    static Path inconsistent(Path file) {
        return beside(file, "-inconsistent");
    }

    private static Path beside(Path file, String mark) {
        return file.resolveSibling(String.valueOf(file.getFileName())
                .replaceFirst("(?i)(\\.(ndjson|jsonl?))?(\\.gz)?$", mark + "$0"));
    }

    /**
     * Renames this file if it exceeds the backup that is about to replace it. Only the best such file is kept.
     *
     * @return the file that is kept beside the new backup for that reason
     * @throws Failure if that would be a backup of a prefix, and this file is a full backup
     */
    Optional<Path> keepIfItExceeds(BackupScan backup, String prefix, Terminal terminal) throws IOException {
        List<Object> scanned = stamp();
        Contents replaced = contents().filter(old -> old.exceeds(backup, prefix)).orElse(null);
        if (replaced == null) {
            return Optional.empty();
        }
        BackupFile kept = new BackupFile(beside(path, "-kept"));
        kept.requireReplaceableBy(backup);
        Contents better = kept.contents().filter(old -> Contents.BY_VALUE.compare(old, replaced) > 0).orElse(null);
        if (!stamp().equals(scanned)) { // another run has put its own backup there
            return keepIfItExceeds(backup, prefix, terminal);
        }
        if (better == null) {
            Files.move(path, kept.path, StandardCopyOption.ATOMIC_MOVE);
            terminal.warn(replaced.keptAs(kept.path, backup));
        } else if (replaced.prefix().isEmpty() && !better.prefix().isEmpty()) {
            throw new Failure("the new backup would take the place of the full backup " + path + ", which cannot be"
                    + " kept, because " + kept.path + " has more keys of one prefix; nothing was changed. Move one of"
                    + " these files away");
        } else {
            terminal.warn("replaced a larger backup, because " + kept.path + " already has a better one");
        }
        return Optional.of(kept.path);
    }

    /** Changes when the file is replaced or removed. */
    private List<Object> stamp() {
        return List.of(path.toFile().length(), path.toFile().lastModified());
    }

    /** Reads the whole file. The result is empty if it is missing, or if no restore would accept it. */
    Optional<Contents> contents() throws IOException {
        if (!Files.exists(path)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(path)) {
            try {
                BackupScan scan = new BackupScan(in).readToEnd();
                return Optional.of(new Contents(path, scan.prefix(), scan.keys(), scan.consistency().orElse(true)));
            } catch (IOException _) {
                return Optional.empty();
            }
        }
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
        return contents().filter(Contents::mayBeConsistent).isEmpty();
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
