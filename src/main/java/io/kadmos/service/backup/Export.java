package io.kadmos.service.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.register.KeyPage;
import io.kadmos.dht.register.Read.Value;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.service.api.ValueSink;
import io.kadmos.service.backup.BackupLine.Broken;
import io.kadmos.service.backup.BackupLine.End;
import io.kadmos.service.backup.BackupLine.Header;

/**
 * Writes a backup. For each slot it lists the keys, and reads those whose values the page lacks. Its source reads from
 * a snapshot if it can. Otherwise every value was current at some moment of the export, and keys written concurrently
 * may be missing. Corrupt keys are omitted and reported in the last line. Only pages and values in flight are held in
 * memory, so a slow reader slows the export down. Not thread-safe.
 */
final class Export {

    /** Enough to hide round trips. */
    private static final int PAGES_IN_FLIGHT = 16;

    /** This many reads of small values may be in flight in place of one read of a value of any size. */
    private static final int SMALL_READS = 16;
    private static final int SMALL_BYTES = 16 << 10;

    /** Keys arrive in hash order, so after this many small values in a row, few of the next ones will be larger. */
    private static final int SMALL_RUN = 256;

    private final Source source;
    private final BackupFormat format;
    /** The most values of the maximum size in memory at once. */
    private final int most;
    private final OutputStream out;
    private long written;
    private long missing;
    private long smallValuesInARow;
    private boolean hasLargeValues;
    private final List<String> damaged = new ArrayList<>();
    private final Set<Integer> gaps = new TreeSet<>();

    Export(Source source, BackupFormat format, int values, OutputStream out) {
        this.source = source;
        this.format = format;
        this.most = values;
        this.out = out;
    }

    /** What the export reads. Callable from many threads. */
    interface Source {

        /**
         * The keys of a slot after a key, or from the start.
         *
         * @throws Problem if they cannot be listed
         */
        KeyPage list(Slot slot, @Nullable Key after) throws InterruptedException;

        /**
         * The value of a key, if it has one.
         *
         * @throws Problem if it cannot be read
         */
        Optional<Value> get(Key key) throws InterruptedException;

        /** Whether everything that was read so far belongs to one snapshot. Once false, it stays false. */
        default boolean isConsistent() {
            return false;
        }

        /** Whether a value belongs in the backup. */
        boolean includes(Key key, Value value);

        /**
         * Passes the chunks of a large value to a sink.
         *
         * @throws Problem if one cannot be read
         */
        void download(Manifest manifest, ValueSink sink) throws IOException;
    }

    /**
     * Writes the whole backup and returns its last line.
     *
     * @throws Problem of an operation that failed
     */
    End write(Header header, int slots, boolean reportsConsistency) throws IOException {
        out.write(format.header(header));
        try (Pipeline<Found> values = new Pipeline<>(most * SMALL_READS, this::write);
                Pipeline<Page> pages = new Pipeline<>(PAGES_IN_FLIGHT, page -> read(page, values))) {
            for (int i = 0; i < slots; i++) {
                Slot slot = new Slot(i);
                pages.add(() -> new Page(slot, source.list(slot, null)));
            }
            pages.finish();
            values.finish();
            End end = new End(written, missing, damaged, List.copyOf(gaps), !source.isConsistent());
            out.write(format.end(end, reportsConsistency));
            return end;
        } catch (Problem problem) {
            out.write(format.broken(new Broken(String.valueOf(problem.getMessage()))));
            out.flush();
            throw problem;
        }
    }

    private record Page(Slot slot, KeyPage keys) {}

    private record Found(Key key, Optional<Value> value, Result result) {}

    private enum Result {
        /** The value came with its page. */
        LISTED,
        /** A read has found the value, or none. */
        READ,
        /** Too many copies are corrupt. */
        CORRUPT,
        /** The value exceeded the memory that its read had reserved, and was dropped. */
        TOO_LARGE
    }

    private void read(Page page, Pipeline<Found> values) throws IOException {
        KeyPage keys = page.keys();
        boolean hasGaps = keys.hasGaps();
        read(keys, values);
        while (keys.more()) {
            keys = next(page.slot(), keys.last());
            hasGaps |= keys.hasGaps();
            read(keys, values);
        }
        if (hasGaps) {
            gaps.add(page.slot().index());
        }
    }

    private void read(KeyPage page, Pipeline<Found> values) throws IOException {
        for (Key key : page.keys()) {
            Value listed = page.values().get(key);
            if (listed != null) {
                values.addResult(new Found(key, Optional.of(listed), Result.LISTED));
            } else if (smallValuesInARow >= SMALL_RUN) {
                values.add(() -> readSmall(key));
            } else {
                values.add(SMALL_READS, () -> readValue(key));
            }
        }
    }

    private Found readSmall(Key key) throws InterruptedException {
        Found found = readValue(key);
        return found.value().map(Export::isSmall).orElse(true)
                ? found
                : new Found(key, Optional.empty(), Result.TOO_LARGE);
    }

    private static boolean isSmall(Value value) {
        return value.body().value().length() <= SMALL_BYTES;
    }

    private Found readValue(Key key) throws InterruptedException {
        try {
            return new Found(key, source.get(key), Result.READ);
        } catch (Problem problem) {
            if (!Outcomes.isCorruption(problem)) {
                throw problem;
            }
            return new Found(key, Optional.empty(), Result.CORRUPT);
        }
    }

    private KeyPage next(Slot slot, @Nullable Key after) {
        try {
            return source.list(slot, after);
        } catch (InterruptedException e) {
            throw Pipeline.interrupted();
        }
    }

    private void write(Found found) throws IOException {
        if (found.result() == Result.CORRUPT) {
            omit(found.key());
        }
        boolean isLarge = found.value().filter(value -> Manifest.isIn(value.body()))
                .filter(value -> source.includes(found.key(), value)).isPresent();
        if (isLarge || found.result() == Result.TOO_LARGE) {
            smallValuesInARow = isLarge ? smallValuesInARow : 0;
            readAndWrite(found.key());
            return;
        }
        if (found.result() != Result.LISTED) {
            smallValuesInARow = found.value().map(Export::isSmall).orElse(true) ? smallValuesInARow + 1 : 0;
        }
        if (found.value().filter(value -> !Manifest.isIn(value.body())).isPresent()) {
            writeSmall(found.key(), found.value().get());
        }
    }

    private void writeSmall(Key key, Value value) throws IOException {
        if (source.includes(key, value)) {
            out.write(format.entry(key, value));
            written++;
        }
    }

    /** If the snapshot is lost within a large value, the current value follows the aborted one. */
    private void readAndWrite(Key key) throws IOException {
        boolean isOfSnapshot = source.isConsistent();
        Found found = readAgain(key);
        if (found.result() == Result.CORRUPT) {
            omit(key);
        }
        Value value = found.value().orElse(null);
        if (value == null) {
            return;
        }
        Manifest manifest = Manifest.of(value.body()).orElse(null);
        if (manifest == null) {
            writeSmall(key, value);
        } else if (source.includes(key, value) && !writeLarge(key, value, manifest)) {
            if (isOfSnapshot && !source.isConsistent()) {
                readAndWrite(key);
            } else {
                omit(key);
            }
        }
    }

    /** A large value may have been replaced and collected while it waited for the earlier values to be sent. */
    private Found readAgain(Key key) {
        try {
            return readValue(key);
        } catch (InterruptedException e) {
            throw Pipeline.interrupted();
        }
    }

    /** Returns false if the value had to be aborted. */
    private boolean writeLarge(Key key, Value value, Manifest manifest) throws IOException {
        if (!hasLargeValues) {
            out.write(format.secondVersion());
            hasLargeValues = true;
        }
        out.write(format.largeEntry(key, value, manifest));
        try {
            source.download(manifest, (bytes, offset, length) -> out.write(format.chunk(bytes, offset, length)));
            written++;
            return true;
        } catch (Problem problem) {
            if (problem.isDenial()) {
                throw problem;
            }
            out.write(format.aborted(String.valueOf(problem.getMessage())));
            return false;
        }
    }

    private void omit(Key key) {
        missing++;
        if (damaged.size() < End.MAX_DAMAGED) {
            damaged.add(key.text());
        }
    }
}
