package io.kadmos.dht.storage;

import java.util.Iterator;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.runtime.Disk.Bounds;
import io.kadmos.dht.runtime.Disk.Entry;
import io.kadmos.dht.runtime.Disk.Scanned;

/**
 * Verifies the checksums of rows and separate values as they are on the disk, without filling the row cache
 * (protocol.md R26). A corrupt row is written again from memory, or else reported like any other. Event loop only.
 */
public final class RowVerifier {

    private static final Bounds PAGE = new Bounds(128, Rows.LISTED_BYTES);
    /** A row counts as this many bytes of a value, so that scrubbing small rows takes no more CPU time. */
    private static final int ROW_COST_BYTES = 8 << 10;

    private final Disk disk;
    private final Rows rows;
    private final RowLoader loader;

    RowVerifier(Disk disk, Rows rows, RowLoader loader) {
        this.disk = disk;
        this.rows = rows;
        this.loader = loader;
    }

    /** Limits the rate of a verification. */
    @FunctionalInterface
    public interface Pace {

        /** Runs the next step in a later task, after a pause that suits the bytes that were read. */
        void after(long bytes, Runnable next);
    }

    /** Verifies a slot, and reports whether the disk could list all of its rows. */
    public void verify(Slot slot, Pace pace, Consumer<Boolean> done) {
        verifyFrom(slot, Layout.firstRow(slot), pace, done);
    }

    private void verifyFrom(Slot slot, byte[] from, Pace pace, Consumer<Boolean> done) {
        disk.scan(from, Layout.endOfRows(slot), PAGE, scanned -> {
            if (scanned instanceof Scanned.Entries(var entries, var more)) {
                Runnable next = more
                        ? () -> verifyFrom(slot, Layout.next(entries.getLast().key()), pace, done)
                        : () -> done.accept(true);
                pace.after(entries.stream().mapToLong(entry -> ROW_COST_BYTES + entry.value().length).sum(),
                        () -> verifyAll(slot, entries.iterator(), pace, next));
            } else {
                pace.after(ROW_COST_BYTES, () -> done.accept(false));
            }
        });
    }

    private void verifyAll(Slot slot, Iterator<Entry> entries, Pace pace, Runnable done) {
        while (entries.hasNext()) {
            Entry entry = entries.next();
            StoredRow stored = RowFormat.read(entry.value()).orElse(null);
            if (stored == null) {
                repair(slot, Layout.keyOfRow(entry.key()), _ -> true);
            } else if (stored instanceof StoredRow.Separate separate) {
                verifyValue(slot, Layout.keyOfRow(entry.key()), separate,
                        () -> pace.after(separate.valueBytes(), () -> verifyAll(slot, entries, pace, done)));
                return;
            }
        }
        done.run();
    }

    private void verifyValue(Slot slot, Key key, StoredRow.Separate listed, Runnable done) {
        rows.bodies().read(slot, key, listed, content -> {
            if (content.isCorrupt()) { // or the row was replaced after it was listed
                repair(slot, key, listed.header()::equals);
            }
            done.run();
        });
    }

    private void repair(Slot slot, Key key, Predicate<RecordHeader> isAffected) {
        rows.load(slot, key, row -> {
            if (row.isCorrupt()) {
                loader.requestRepair(key);
            } else if (row.record().map(StoredRecord::header).filter(isAffected).isPresent()) {
                var _ = rows.rewriteFromMemory(key);
            }
        });
    }
}
