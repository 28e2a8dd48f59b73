package io.kadmos.platform.rocksdb;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Snapshot;

import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.runtime.Disk.Bounds;
import io.kadmos.dht.runtime.EventLoop;

/**
 * The snapshots of a {@link RocksDisk}. The writer thread takes each one between two batches. One further thread reads
 * and releases them all, so no read can overlap a release, and an export delays no other scan. Thread-safe.
 */
final class RocksSnapshots implements AutoCloseable {

    private static final String CLOSED = "the snapshot is closed";

    private final RocksStore store;
    private final ValueFiles files;
    private final DiskWriter writer;
    private final EventLoop loop;
    private final Set<Taken> open = ConcurrentHashMap.newKeySet();
    /** After {@link #close} it discards its tasks, as the loop no longer needs their results. */
    private final ExecutorService reader = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(), Thread.ofPlatform().name("disk-snapshot-reader").factory(),
            new ThreadPoolExecutor.DiscardPolicy());

    private record Taken(Snapshot entries, PinnedFiles.Pin pin) {}

    RocksSnapshots(RocksStore store, ValueFiles files, DiskWriter writer, EventLoop loop) {
        this.store = store;
        this.files = files;
        this.writer = writer;
        this.loop = loop;
    }

    /** See {@link Disk#snapshot}. Reads wait until the earlier batches are committed. */
    Disk.Snapshot take() {
        Queued snapshot = new Queued();
        writer.inOrder(() -> {
            Taken taken = new Taken(store.snapshot(), files.pins().pin(store.durableEdits()));
            open.add(taken);
            store.blobs().snapshotTaken();
            reader.execute(() -> snapshot.begin(taken));
        });
        return snapshot;
    }

    /** Its fields belong to the reader thread. */
    private final class Queued implements Disk.Snapshot {

        private final List<Consumer<Taken>> waiting = new ArrayList<>();
        private @Nullable Taken taken;

        private void begin(Taken snapshot) {
            taken = snapshot;
            waiting.forEach(task -> task.accept(snapshot));
            waiting.clear();
        }

        private void whenTaken(Consumer<Taken> task) {
            reader.execute(() -> {
                if (taken == null) {
                    waiting.add(task);
                } else {
                    task.accept(taken);
                }
            });
        }

        @Override
        public void get(byte[] key, Consumer<Disk.Reading> reply) {
            whenTaken(snapshot -> {
                Disk.Reading reading = open.contains(snapshot)
                        ? files.read(key, each -> store.read(snapshot.entries, each))
                        : new Disk.Reading.Unreadable(CLOSED);
                loop.execute(() -> reply.accept(reading));
            });
        }

        @Override
        public void scan(byte[] from, byte[] to, Bounds bounds, Consumer<Disk.Scanned> reply) {
            whenTaken(snapshot -> {
                Disk.Scanned scanned = open.contains(snapshot)
                        ? store.scan(snapshot.entries, from, to, bounds, List.of())
                        : new Disk.Scanned.Unreadable(CLOSED);
                loop.execute(() -> reply.accept(scanned));
            });
        }

        @Override
        public void close() {
            whenTaken(RocksSnapshots.this::release);
        }
    }

    private void release(Taken snapshot) {
        if (open.remove(snapshot)) {
            store.release(snapshot.entries);
            files.pins().unpin(snapshot.pin);
            store.blobs().snapshotReleased();
        }
    }

    /** Ends all reads, and releases all snapshots. */
    @Override
    public void close() {
        reader.close();
        open.forEach(this::release);
    }
}
