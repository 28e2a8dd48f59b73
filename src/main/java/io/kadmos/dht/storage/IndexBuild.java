package io.kadmos.dht.storage;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.runtime.Disk.Bounds;
import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.runtime.Disk.Entry;
import io.kadmos.dht.runtime.Disk.Reading;
import io.kadmos.dht.runtime.Disk.Scanned;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Builds the key index while rows keep changing (protocol.md R21). A marker on the disk names the last start that
 * maintained the index. If that is not the previous start, a version without an index has run in between, so the build
 * deletes all old entries and then adds one for every row. After each page it pauses for as long as the page took,
 * which gives clients priority. Event loop only.
 */
final class IndexBuild {

    /**
     * Follows the number in the marker. A release rebuilds an index whose version it does not know, because its writes
     * could leave entries stale. The entries of version 1, whose marker is only the number, are valid in version 2.
     */
    private static final byte VERSION = 2;
    private static final Bounds PAGE = new Bounds(1_024, 256 << 10);
    /** A read error may be temporary. If it persists, the disk is eventually reported as worn. */
    private static final Duration RETRY = Duration.ofMinutes(1);

    private final Disk disk;
    private final KeyIndex index;
    private double done;

    IndexBuild(Disk disk, KeyIndex index) {
        this.disk = disk;
        this.index = index;
    }

    /** How much of the work is done, from 0 to 1. */
    double done() {
        return done;
    }

    void start(EventLoop loop, long start) {
        disk.get(Layout.indexMark(), reading -> {
            if (reading instanceof Reading.Found(var value) && number(value).equals(Optional.of(start - 1))) {
                complete(start);
            } else {
                new Sweep(loop, Layout.index(), this::drop,
                        () -> new Sweep(loop, Layout.rows(), this::enter, () -> complete(start)).from(null)).from(null);
            }
        });
    }

    private void complete(long start) {
        index.completed();
        byte[] value = Checksum.append(ByteBuffer.allocate(Long.BYTES + 1).putLong(start).put(VERSION).array());
        disk.write(List.of(new Edit(Layout.indexMark(), value)), () -> {});
    }

    private static Optional<Long> number(byte[] value) {
        return Checksum.verify(value).filter(intact -> intact.remaining() == Long.BYTES
                || (intact.remaining() == Long.BYTES + 1 && intact.get(Long.BYTES) == VERSION))
                .map(ByteBuffer::getLong);
    }

    /** Deletes an old entry, unless its row has changed since the page was read. */
    private void drop(Entry old, Consumer<Edit> edits) {
        if (!index.hasWritten(Layout.keyOfIndexed(old.key()))) {
            edits.accept(new Edit(old.key(), null));
        }
    }

    private void enter(Entry row, Consumer<Edit> edits) {
        Key key = Layout.keyOfRow(row.key());
        if (!key.isInternal() && !index.hasWritten(key)) {
            edits.accept(new Edit(Layout.indexed(key.utf8()),
                    KeyIndex.entry(RowFormat.read(row.value()).orElse(null))));
        }
        done = (double) Layout.slotOf(row.key()).index() / SlotSpace.DEFAULT.count();
    }

    /** Handles one entry of a page. */
    @FunctionalInterface
    private interface Step {

        void take(Entry entry, Consumer<Edit> edits);
    }

    /** Scans a table page by page. */
    private final class Sweep {

        private final EventLoop loop;
        private final byte[][] table;
        private final Step step;
        private final Runnable ended;

        private Sweep(EventLoop loop, byte[][] table, Step step, Runnable ended) {
            this.loop = loop;
            this.table = table;
            this.step = step;
            this.ended = ended;
        }

        private void from(byte @Nullable [] last) {
            Duration began = loop.uptime();
            index.note();
            disk.scan(last == null ? table[0] : Layout.next(last), table[1], PAGE, scanned -> {
                switch (scanned) {
                    case Scanned.Unreadable _ -> loop.schedule(RETRY, () -> from(last));
                    case Scanned.Entries(var entries, var more) -> {
                        List<Edit> edits = new ArrayList<>();
                        entries.forEach(entry -> step.take(entry, edits::add));
                        if (!more) {
                            write(edits, ended);
                            return;
                        }
                        write(edits, () -> loop.schedule(loop.uptime().minus(began),
                                () -> from(entries.getLast().key())));
                    }
                }
            });
        }

        private void write(List<Edit> edits, Runnable then) {
            if (edits.isEmpty()) {
                then.run();
            } else {
                disk.write(edits, then);
            }
        }
    }
}
