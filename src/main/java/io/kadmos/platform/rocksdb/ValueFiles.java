package io.kadmos.platform.rocksdb;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.runtime.Disk.Bounds;
import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.runtime.Disk.Entry;
import io.kadmos.dht.runtime.Disk.Reading;
import io.kadmos.dht.runtime.Disk.Scanned;
import io.kadmos.dht.storage.BodyTable;
import io.kadmos.platform.files.Directories;
import io.kadmos.platform.files.PrivateFiles;

/**
 * Stores each large entry of the {@link BodyTable} in its own file (protocol.md R25). RocksDB would write and checksum
 * it twice, and would have to rewrite other values to free its space.
 *
 * <p>The entry in the body table is then empty, and an entry in the table {@code f} names the file. A file is durable
 * before the batch that refers to it, never changes afterwards, and is deleted after the batch that replaces it,
 * once no snapshot needs it. So a crash can only leave files without a reference, which the next start deletes. The row
 * has the value's checksum.
 *
 * <p>Any thread may read, but only the disk writer thread writes. Blocks.
 */
final class ValueFiles {

    /** Smaller values share the fsync of the log, which costs less than one for each file. */
    static final int MIN_BYTES = 256 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(ValueFiles.class);
    private static final byte TABLE = 'f';
    private static final byte[] IN_FILE = {};
    private static final Pattern NAME = Pattern.compile("[0-9a-f]{16}");
    private static final Bounds PAGE = Bounds.of(4_096);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

    private final Path directory;
    private final RocksStore store;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong nextWarningNanos = new AtomicLong(System.nanoTime());
    private final PinnedFiles pins = new PinnedFiles(this::delete);
    private boolean mayExist;
    private boolean isOn;

    private ValueFiles(Path directory, RocksStore store) {
        this.directory = directory;
        this.store = store;
    }

    /** An entry of the table {@code f}: the file's number and length. */
    record Reference(long number, int length) {

        static Reference of(byte[] entry) {
            ByteBuffer in = ByteBuffer.wrap(entry);
            return new Reference(in.getLong(), in.getInt());
        }

        byte[] entry() {
            return ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(number).putInt(length).array();
        }
    }

    /** The files of a database, after those without a reference were deleted. */
    static ValueFiles open(Path database, RocksStore store) {
        ValueFiles files = new ValueFiles(database.resolve("values"), store);
        files.readReferences().ifPresent(files::deleteOthers);
        return files;
    }

    /** Stores new values in files from now on. The directory's format must have been raised. */
    void turnOn() {
        isOn = true;
        mayExist = true;
    }

    /** The files that snapshots need. */
    PinnedFiles pins() {
        return pins;
    }

    /** The total length of the files. */
    long bytes() {
        return Math.max(0, bytes.get());
    }

    /** Reads any entry of the database, from its file if it has one. */
    Reading read(byte[] key) {
        return read(key, store::read);
    }

    /** Like the other {@code read}, from the entries of a snapshot whose files are pinned. */
    Reading read(byte[] key, Function<byte[], Reading> entries) {
        Optional<Reference> tried = Optional.empty();
        for (boolean isRetry = false;; isRetry = true) {
            Reading entry = entries.apply(key);
            if (!BodyTable.contains(key) || !(entry instanceof Reading.Found(var value)) || value.length > 0) {
                return entry;
            }
            Reading found = entries.apply(referenceKey(key));
            Optional<Reference> reference = reference(key, _ -> found);
            Reading content = reference.map(this::read).orElseGet(() -> found instanceof Reading.Unreadable
                    ? found
                    : new Reading.Unreadable("the reference to a value's file is missing"));
            if (content instanceof Reading.Found) {
                return content;
            }
            // A write may have replaced the file meanwhile, so a failure counts only if the reference is unchanged.
            if (isRetry && reference.equals(tried)) {
                if (content instanceof Reading.Absent) {
                    LOG.warn("the value file {} is missing", file(reference.orElseThrow().number));
                } else if (content instanceof Reading.Unreadable(var reason, _)) {
                    warnRarely(reason);
                }
                return content;
            }
            tried = reference;
        }
    }

    /** A read error is not cached, so every request and every repair meets it again. */
    private void warnRarely(String reason) {
        long due = nextWarningNanos.get();
        long now = System.nanoTime();
        if (now - due >= 0 && nextWarningNanos.compareAndSet(due, now + WARNING_INTERVAL.toNanos())) {
            LOG.warn("cannot read the file of a value: {}", reason);
        }
    }

    /** A missing or truncated value makes its row corrupt, whereas a read error may be temporary. */
    private Reading read(Reference reference) {
        byte[] value = new byte[reference.length];
        try (InputStream in = Files.newInputStream(file(reference.number))) {
            int length = in.readNBytes(value, 0, value.length);
            if (length < value.length) {
                LOG.warn("the value file {} is truncated", file(reference.number));
                return new Reading.Found(Arrays.copyOf(value, length));
            }
            return new Reading.Found(value);
        } catch (NoSuchFileException _) {
            return new Reading.Absent();
        } catch (FileSystemException e) { // of opening the file
            return new Reading.Unreadable(StorageDirectory.describe(e), true);
        } catch (IOException e) {
            return new Reading.Unreadable(e.toString());
        }
    }

    /** Plans the next commit. */
    Change plan(List<List<Edit>> batches, boolean mayCreateFiles) {
        Change change = new Change();
        batches.forEach(batch -> batch.forEach(edit -> change.add(edit, isOn && mayCreateFiles)));
        return change;
    }

    /** Whether a file could not be written because bytes or inodes are missing. The message depends on the locale. */
    boolean isOutOfSpace(IOException failure) {
        Path database = directory.resolveSibling(".");
        return String.valueOf(failure.getMessage()).contains("No space left")
                || database.toFile().getUsableSpace() < RocksStore.LOG_BYTES || Inodes.of(database).free() == 0;
    }

    /** One commit in three steps. Each of the first two can be repeated if it fails. */
    final class Change {

        private final List<Edit> edits = new ArrayList<>();
        private final Map<Reference, byte[]> created = new LinkedHashMap<>();
        private final List<Reference> replaced = new ArrayList<>();
        private final Map<ByteBuffer, Optional<Reference>> latest = new HashMap<>();

        private void add(Edit edit, boolean mayCreateFile) {
            if (!mayExist || !BodyTable.contains(edit.key())) {
                edits.add(edit);
                return;
            }
            byte[] key = edit.key();
            byte[] value = edit.value();
            Optional<Reference> before = latest.computeIfAbsent(ByteBuffer.wrap(key),
                    _ -> reference(key, store::read));
            Optional<Reference> after = Optional.empty();
            if (mayCreateFile && value != null && value.length >= MIN_BYTES) {
                // No committed entry has had this sequence number, so none refers to the file.
                after = Optional.of(new Reference(store.durableEdits() + edits.size(), value.length));
                created.put(after.get(), value);
            }
            edits.add(new Edit(key, after.isPresent() ? IN_FILE : value, before.isEmpty() ? edit.replacedBytes() : 0));
            if (!after.equals(before)) {
                edits.add(new Edit(referenceKey(key), after.map(Reference::entry).orElse(null)));
            }
            before.ifPresent(replaced::add);
            latest.put(ByteBuffer.wrap(key), after);
        }

        void writeFiles() throws IOException {
            if (created.isEmpty()) {
                return;
            }
            if (!Files.isDirectory(directory)) {
                PrivateFiles.makeDirectory(directory);
                Directories.sync(directory.resolveSibling("."));
            }
            for (Map.Entry<Reference, byte[]> each : created.entrySet()) {
                write(file(each.getKey().number), ByteBuffer.wrap(each.getValue()));
            }
            Directories.sync(directory);
        }

        void commit() throws RocksDBException {
            store.commit(List.of(edits));
            if (!replaced.isEmpty()) {
                store.sync();
            }
            created.keySet().forEach(each -> bytes.addAndGet(each.length));
        }

        /** Returns whether there were any. */
        boolean deleteReplacedFiles() {
            replaced.forEach(pins::deleteWhenUnused);
            return !replaced.isEmpty();
        }
    }

    private static void write(Path file, ByteBuffer value) throws IOException {
        try (FileChannel out = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE)) {
            while (value.hasRemaining()) {
                out.write(value);
            }
            out.force(false);
        }
    }

    private void delete(Reference replaced) {
        delete(file(replaced.number));
        bytes.addAndGet(-replaced.length);
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("cannot delete the file of a replaced value; the next start tries again: {}", e.toString());
        }
    }

    /** The sorted numbers of all files in use; empty if a corrupt block may hide some. */
    private Optional<long[]> readReferences() {
        LongStream.Builder numbers = LongStream.builder();
        byte[] from = {TABLE};
        while (store.prepareScan(from, new byte[]{TABLE + 1}, PAGE, List.of()).get() instanceof Scanned.Entries page) {
            for (Entry entry : page.entries()) {
                Reference reference = Reference.of(entry.value());
                numbers.add(reference.number);
                bytes.addAndGet(reference.length);
                from = Arrays.copyOf(entry.key(), entry.key().length + 1);
                mayExist = true;
            }
            if (!page.more()) {
                return Optional.of(numbers.build().sorted().toArray());
            }
        }
        LOG.warn("cannot check {} for unused files, because the database has a corrupt block", directory);
        mayExist = true;
        return Optional.empty();
    }

    private void deleteOthers(long[] used) {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                if (NAME.matcher(name).matches()
                        && Arrays.binarySearch(used, HexFormat.fromHexDigitsToLong(name)) < 0) {
                    delete(file);
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot check {} for unused files: {}", directory, e.toString());
        }
    }

    /** Also empty if the reference is unreadable. Its file is then not deleted. */
    private static Optional<Reference> reference(byte[] key, Function<byte[], Reading> entries) {
        return entries.apply(referenceKey(key)) instanceof Reading.Found(var entry)
                ? Optional.of(Reference.of(entry))
                : Optional.empty();
    }

    private static byte[] referenceKey(byte[] key) {
        byte[] copy = key.clone();
        copy[0] = TABLE;
        return copy;
    }

    private Path file(long number) {
        return directory.resolve(HexFormat.of().toHexDigits(number));
    }
}
