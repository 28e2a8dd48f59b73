package io.kadmos.cli.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.kadmos.cli.common.Digests;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.TemporaryFile;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.format.Json;

/**
 * The backups that {@code kadmos backup} has named in one directory, for one prefix. Only backups of the same cluster
 * ID are ever deleted, so that the backups of a new, empty cluster cannot displace those of the cluster it replaces.
 */
record BackupSeries(Path directory, String prefix) {

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'")
            .withZone(ZoneOffset.UTC);
    private static final String SUFFIX = ".ndjson.gz";
    private static final String TEMPORARY_PREFIX = ".kadmos-backup-";
    private static final String TEMPORARY_SUFFIX = ".tmp";
    /** A temporary file that has not grown for this long belongs to a process that was killed. */
    private static final Duration ABANDONED_AFTER = Duration.ofHours(1);
    private static final int PREFIX_HASH_BYTES = 4;

    /** Creates a file that only its owner can read, in the file system of the backup. */
    static TemporaryFile temporaryFileIn(Path directory) throws IOException {
        return new TemporaryFile(Files.createTempFile(directory, TEMPORARY_PREFIX, TEMPORARY_SUFFIX));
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
     * Deletes all but the newest backups, and abandoned temporary files. The given backup always stays, and so does the
     * newest consistent one.
     */
    List<Path> prune(Path newest, BackupScan backup, int keep, Terminal terminal) {
        Pattern name = Pattern.compile(namePrefix() + "\\d{8}T\\d{6}\\.\\d{3}Z" + Pattern.quote(SUFFIX));
        try (Stream<Path> listing = Files.list(directory)) {
            List<Path> files = listing.filter(each -> Files.isRegularFile(each, LinkOption.NOFOLLOW_LINKS))
                    .filter(each -> !each.equals(newest)).sorted(Comparator.reverseOrder()).toList();
            List<Path> older = files.stream().filter(file -> name.matcher(String.valueOf(file.getFileName())).matches()
                    && isOf(backup.clusterId(), file, terminal)).toList();
            List<Path> deleted = new ArrayList<>(older.stream().skip(keep - 1L).toList());
            if (!backup.isConsistent() && !deleted.isEmpty()) {
                older.stream().filter(file -> isConsistent(file, terminal)).findFirst().filter(deleted::remove)
                        .ifPresent(file -> terminal.report("Keeping " + file + ", the newest consistent backup."));
            }
            for (Path file : files) {
                if (isAbandoned(file)) {
                    deleted.add(file);
                }
            }
            for (Path file : deleted) {
                Files.delete(file);
            }
            return deleted;
        } catch (IOException e) {
            throw Failure.cannot("delete older backups after writing " + newest, e);
        }
    }

    /** Reads the whole file, because only its last line says so, and the checksum of gzip follows that line. */
    private static boolean isConsistent(Path file, Terminal terminal) {
        try (InputStream in = Files.newInputStream(file)) {
            BackupScan backup = new BackupScan(in);
            Json line = backup.next();
            while (line != null) {
                line = backup.next();
            }
            return backup.isConsistent();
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

    private static boolean isAbandoned(Path file) throws IOException {
        String name = String.valueOf(file.getFileName());
        return name.startsWith(TEMPORARY_PREFIX) && name.endsWith(TEMPORARY_SUFFIX)
                && Files.getLastModifiedTime(file).toInstant().isBefore(Instant.now().minus(ABANDONED_AFTER));
    }
}
