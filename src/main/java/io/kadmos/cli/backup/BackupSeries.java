package io.kadmos.cli.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.kadmos.cli.backup.BackupFile.Contents;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.format.Digests;

/**
 * The backups that {@code kadmos backup} has named in one directory, for one prefix. Only backups of the same cluster
 * ID are ever deleted, so that the backups of a new, empty cluster cannot displace those of the cluster it replaces.
 * Backups that are not consistent have names of their own, and do not count.
 */
record BackupSeries(Path directory, String prefix) {

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'")
            .withZone(ZoneOffset.UTC);
    private static final String SUFFIX = ".ndjson.gz";
    private static final String INCONSISTENT = BackupFile.inconsistent(Path.of(SUFFIX)).toString();
    private static final int PREFIX_HASH_BYTES = 4;

    static List<Path> regularFilesIn(Path directory) throws IOException {
        try (Stream<Path> listing = Files.list(directory)) {
            return listing.filter(each -> Files.isRegularFile(each, LinkOption.NOFOLLOW_LINKS)).toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** The name of a backup that starts now. Names sort by time. */
    Path nextFile() {
        return directory.resolve(namePrefix() + TIME.format(Instant.now()) + SUFFIX);
    }

    private String namePrefix() {
        return prefix.isEmpty()
                ? "kadmos-"
                : "kadmos-" + HexFormat.of().formatHex(Digests.of("SHA-256", prefix), 0, PREFIX_HASH_BYTES)
                        + "-";
    }

    /**
     * Checks, before a backup gets its name, that it would displace no better one.
     *
     * @throws Failure if the backup has no keys, and {@link #prune} would delete one that has
     */
    void requireNoLoss(Path newest, BackupScan backup, int keep, Terminal terminal) throws IOException {
        if (backup.keys() == 0) {
            for (Path file : replacedBy(newest, backup, keep, true, terminal)) {
                new BackupFile(file).requireReplaceableBy(backup);
            }
        }
    }

    /**
     * The result of a rotation.
     *
     * @param kept the file that was due, but has far more keys than the newest backup
     */
    record Pruned(List<Path> deleted, Optional<Path> kept) {}

    /**
     * Deletes all but the newest backups. The given backup always stays, and so does the best one that exceeds it.
     *
     * @param isDurable false if a power failure may still undo the rename of the given backup, so that it cannot
     *        replace the previous one
     */
    Pruned prune(Path newest, BackupScan backup, int keep, boolean isDurable, Terminal terminal) {
        List<Path> deleted = new ArrayList<>(replacedBy(newest, backup, keep, isDurable, terminal));
        try {
            List<Contents> due = new ArrayList<>();
            for (Path file : deleted) {
                new BackupFile(file).contents().ifPresent(due::add);
            }
            Optional<Contents> kept = due.stream().filter(old -> old.exceeds(backup, "")).max(Contents.BY_VALUE);
            kept.ifPresent(old -> {
                deleted.remove(old.file());
                terminal.warn(old.keptAs(old.file(), backup));
            });
            for (Path file : deleted) {
                Files.delete(file);
            }
            return new Pruned(deleted, kept.map(Contents::file));
        } catch (IOException e) {
            throw Failure.cannot("delete older backups after writing " + newest, e);
        }
    }

    /**
     * The older backups that a new one replaces. A consistent backup leaves {@code keep} files including itself, and
     * replaces empty ones first. A backup that is not consistent replaces only others of its kind, which any backup
     * replaces. If the new backup is not durable, the previous, the newest complete and the newest consistent one stay.
     */
    private List<Path> replacedBy(Path newest, BackupScan backup, int keep, boolean isDurable, Terminal terminal) {
        List<Path> inconsistent;
        List<Path> older;
        List<Path> empty = new ArrayList<>();
        try {
            older = backup.isConsistent() ? olderThan(newest, SUFFIX, backup.clusterId(), terminal) : List.of();
            for (Path file : older) {
                if (backup.keys() > 0 && !new BackupFile(file).hasKeys()) {
                    empty.add(file);
                }
            }
            inconsistent = isDurable ? olderThan(newest, INCONSISTENT, backup.clusterId(), terminal) : List.of();
        } catch (IOException e) {
            terminal.warn(Failure.cannot("list " + directory + ", so no older backup was deleted", e).getMessage());
            return List.of();
        }
        List<Path> deleted = new ArrayList<>( // empty backups go first
                older.stream().sorted(Comparator.comparing(empty::contains)).skip(keep - 1L).toList());
        if (!isDurable && !older.isEmpty() && deleted.remove(older.getFirst())) {
            terminal.report("Keeping " + older.getFirst() + ", the previous backup.");
        }
        if (!isDurable && !deleted.isEmpty()) {
            older.stream().filter(file -> is(scan -> scan.omissions() == null, file, terminal)).findFirst()
                    .filter(deleted::remove)
                    .ifPresent(file -> terminal.report("Keeping " + file + ", the newest complete backup."));
        }
        if (!isDurable && !deleted.isEmpty()) {
            older.stream().filter(file -> is(BackupScan::isConsistent, file, terminal)).findFirst()
                    .filter(deleted::remove)
                    .ifPresent(file -> terminal.report("Keeping " + file + ", the newest consistent backup."));
        }
        return Stream.concat(deleted.stream(), inconsistent.stream()).toList();
    }

    /** The other backups of a cluster, newest first. */
    private List<Path> olderThan(Path newest, String suffix, String clusterId, Terminal terminal) throws IOException {
        Pattern name = Pattern.compile(namePrefix() + "\\d{8}T\\d{6}\\.\\d{3}Z" + Pattern.quote(suffix));
        return regularFilesIn(directory).stream().sorted(Comparator.reverseOrder())
                .filter(file -> !file.equals(newest) && name.matcher(String.valueOf(file.getFileName())).matches()
                        && isOf(clusterId, file, terminal))
                .toList();
    }

    /** Reads the whole file, because only its last line says so, and the checksum of gzip follows that line. */
    private static boolean is(Predicate<BackupScan> quality, Path file, Terminal terminal) {
        try (InputStream in = Files.newInputStream(file)) {
            return quality.test(new BackupScan(in).readToEnd());
        } catch (IOException e) {
            terminal.report("Warning: " + file + " cannot be verified: " + ClientFailure.describe(e));
            return false;
        }
    }

    private static boolean isOf(String clusterId, Path file, Terminal terminal) {
        try (InputStream in = Files.newInputStream(file)) {
            BackupScan backup = new BackupScan(in);
            return backup.next() != null && backup.clusterId().equals(clusterId);
        } catch (IOException e) {
            terminal.report("Warning: " + file + " is kept because it is unreadable: " + ClientFailure.describe(e));
            return false;
        }
    }
}
