package io.kadmos.platform;

import static io.kadmos.dht.runtime.Invariants.check;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.runtime.EventLoop;

/**
 * An in-memory disk for trials, empty at every start. At its size limit it is full, and client writes cannot grow it.
 * Data from peers may exceed the limit by a quarter, above which the disk applies backpressure. Event loop only, except
 * for {@link #bytes}.
 */
public final class MemoryDisk implements Disk {

    private final NavigableMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
    /** The overhead of an entry: two array headers and a tree node. */
    private static final int ENTRY_BYTES = 96;
    private static final int NODE_BYTES = 40;
    private final List<Copy> snapshots = new ArrayList<>();

    private final EventLoop loop;
    private final long maxBytes;
    private long edits;
    /** Written on the loop alone. */
    private volatile long bytes;

    /** Creates an empty disk with this size limit. */
    public MemoryDisk(EventLoop loop, long maxBytes) {
        this.loop = loop;
        this.maxBytes = maxBytes;
    }

    @Override
    public void write(List<Edit> batch, Runnable durable) {
        check(loop.isCurrentThread(), "the disk is written on the event loop");
        long sum = bytes;
        for (Edit edit : batch) {
            byte @Nullable [] before = edit.value() == null
                    ? entries.remove(edit.key())
                    : entries.put(edit.key(), edit.value());
            sum += size(edit.key(), edit.value()) - size(edit.key(), before);
            for (Copy snapshot : snapshots) {
                sum += snapshot.keepIfShown(edit.key(), before);
            }
        }
        bytes = sum;
        edits += batch.size();
        loop.execute(durable);
    }

    @Override
    public Snapshot snapshot() {
        assert loop.isCurrentThread() : "the disk is read on the event loop";
        Copy copy = new Copy();
        snapshots.add(copy);
        bytes = bytes() + copy.keptBytes;
        return copy;
    }

    /** Shares its keys and values with the disk. Its tree, and the values that only it has, count as used space. */
    private final class Copy implements Snapshot {

        private final NavigableMap<byte[], byte[]> copied = new TreeMap<>(entries);
        private long keptBytes = (long) copied.size() * NODE_BYTES;

        @SuppressWarnings("ReferenceEquality")
        long keepIfShown(byte[] key, byte @Nullable [] replaced) {
            long more = replaced != null && copied.get(key) == replaced ? replaced.length : 0;
            keptBytes += more;
            return more;
        }

        @Override
        public void get(byte[] key, Consumer<Reading> reply) {
            getFrom(copied, key, reply);
        }

        @Override
        public void scan(byte[] from, byte[] to, Bounds bounds, Consumer<Scanned> reply) {
            scanIn(copied.subMap(from, to), bounds, reply);
        }

        @Override
        public void close() {
            if (snapshots.remove(this)) {
                bytes = bytes() - keptBytes;
            }
        }
    }

    @Override
    public void get(byte[] key, Consumer<Reading> reply) {
        assert loop.isCurrentThread() : "the disk is read on the event loop";
        getFrom(entries, key, reply);
    }

    private static void getFrom(NavigableMap<byte[], byte[]> entries, byte[] key, Consumer<Reading> reply) {
        byte[] value = entries.get(key);
        reply.accept(value == null ? new Reading.Absent() : new Reading.Found(value));
    }

    @Override
    public void scan(byte[] from, byte[] to, Bounds bounds, Consumer<Scanned> reply) {
        assert loop.isCurrentThread() : "the disk is read on the event loop";
        scanIn(entries.subMap(from, to), bounds, reply);
    }

    private static void scanIn(SortedMap<byte[], byte[]> range, Bounds bounds, Consumer<Scanned> reply) {
        reply.accept(Scanned.Entries.within(bounds, range.entrySet().stream()
                .map(each -> new Entry(each.getKey(), each.getValue())).iterator()));
    }

    @Override
    public boolean isFull() {
        return bytes >= maxBytes;
    }

    @Override
    public long bytesUntilReserve() {
        return Math.max(0, maxBytes + maxBytes / 4 - bytes);
    }

    @Override
    public Usage usage() {
        return new Usage(bytes, 0, maxBytes - bytes, false);
    }

    @Override
    public boolean isBehind() {
        return bytes > maxBytes + maxBytes / 4;
    }

    @Override
    public long durableEdits() {
        return edits;
    }

    /** The number of bytes stored. Callable from any thread. */
    public long bytes() {
        return bytes;
    }

    private static long size(byte[] key, byte @Nullable [] value) {
        return value == null ? 0 : ENTRY_BYTES + key.length + value.length;
    }
}
