package io.kadmos.dht.storage;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

import io.kadmos.dht.record.Member;
import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.runtime.Disk.Bounds;
import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.runtime.Disk.Entry;
import io.kadmos.dht.runtime.Disk.Scanned;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Stores the highest write count that this node has seen of every other disk. These watermarks reveal a disk that was
 * rolled back (protocol.md B1). A watermark becomes durable about two seconds after it was seen, in a batch with
 * others. Above 1,024 watermarks, the least recently seen one is dropped. Force-removed disks do not count
 * towards that limit and are never dropped, although nobody sees them any more (protocol.md B7). Event loop only.
 */
public final class PeerWriteWatermarks {

    /** The watermark of a force-removed disk, which is higher than any write count (protocol.md B7). */
    public static final long FORCE_REMOVED = Long.MAX_VALUE;

    static final int MAX_WATERMARKS = 1_024;
    static final Duration WRITE_AFTER = Duration.ofSeconds(2);

    private final Disk disk;
    private final EventLoop loop;
    /** Ordered from the least to the most recently seen disk. */
    private final Map<Member, Long> watermarks = new LinkedHashMap<>();
    /** Only an operator adds to this set. Its disks are not in {@link #watermarks}. */
    private final Set<Member> forceRemoved = new HashSet<>();
    private final Set<Member> unwritten = new LinkedHashSet<>();
    private long writtenEdits;

    /** The watermarks on a disk, which are unknown until {@link #load}. */
    public PeerWriteWatermarks(Disk disk, EventLoop loop) {
        this.disk = disk;
        this.loop = loop;
    }

    /**
     * Reads all watermarks. Fails if one is unreadable or corrupt, because this node might otherwise verify a disk that
     * was rolled back or force-removed (protocol.md B3).
     */
    public void load(Consumer<Optional<StorageException>> loaded) {
        loadFrom(Layout.watermarks()[0], loaded);
    }

    private void loadFrom(byte[] first, Consumer<Optional<StorageException>> loaded) {
        disk.scan(first, Layout.watermarks()[1], Bounds.of(MAX_WATERMARKS), scanned -> {
            switch (scanned) {
                case Scanned.Unreadable(var reason) ->
                    loaded.accept(Optional.of(StorageException.corrupt("write watermarks: " + reason)));
                case Scanned.Entries(var entries, var more) -> {
                    if (!entries.stream().allMatch(this::loadEntry)) {
                        loaded.accept(Optional.of(StorageException.corrupt("write watermarks: a checksum is wrong")));
                    } else if (more) {
                        loadFrom(Layout.next(entries.getLast().key()), loaded);
                    } else {
                        loaded.accept(Optional.empty());
                    }
                }
            }
        });
    }

    /** The highest write count that this node has seen of a disk; 0 if it has seen none. */
    public long of(Member member) {
        return forceRemoved.contains(member) ? FORCE_REMOVED : watermarks.getOrDefault(member, 0L);
    }

    /** Whether this node has never seen the write count of another disk, and has force-removed none. */
    public boolean isEmpty() {
        return watermarks.isEmpty() && forceRemoved.isEmpty();
    }

    /** Whether a disk was force-removed (protocol.md B7). */
    public boolean isForceRemoved(Member member) {
        return of(member) == FORCE_REMOVED;
    }

    /** Records a disk's write count. The caller does not wait for the write. */
    public void seen(Member member, long edits) {
        if (forceRemoved.contains(member)) {
            return;
        }
        long known = of(member);
        watermarks.remove(member);
        watermarks.put(member, Math.max(known, edits));
        if (edits > known) {
            write(member);
        }
        if (watermarks.size() > MAX_WATERMARKS) {
            Iterator<Member> oldest = watermarks.keySet().iterator();
            write(oldest.next());
            oldest.remove();
        }
    }

    /**
     * Force-removes disks, so that this node never trusts them again (protocol.md B7). Runs {@code durable} when that
     * is durable.
     */
    public void forceRemove(List<Member> lost, Runnable durable) {
        List<Edit> batch = new ArrayList<>(lost.size());
        for (Member member : lost) {
            watermarks.remove(member);
            forceRemoved.add(member);
            batch.add(new Edit(Layout.watermark(member), Checksum.append(MetadataFormat.number(FORCE_REMOVED))));
        }
        writtenEdits += batch.size();
        disk.write(batch, durable);
    }

    /** How many writes to this node's own disk only stored watermarks. They must not cause a new report to peers. */
    public long writtenEdits() {
        return writtenEdits;
    }

    private void write(Member member) {
        if (unwritten.isEmpty()) {
            loop.schedule(WRITE_AFTER, this::writeAll);
        }
        unwritten.add(member);
    }

    private void writeAll() {
        List<Edit> batch = new ArrayList<>(unwritten.size());
        for (Member member : unwritten) {
            long edits = of(member);
            batch.add(new Edit(Layout.watermark(member),
                    edits == 0 ? null : Checksum.append(MetadataFormat.number(edits))));
        }
        unwritten.clear();
        writtenEdits += batch.size();
        disk.write(batch, () -> {});
    }

    /** Returns whether the watermark is intact. */
    private boolean loadEntry(Entry entry) {
        Optional<ByteBuffer> intact = Checksum.verify(entry.value());
        intact.map(ByteBuffer::getLong).ifPresent(edits -> {
            if (edits == FORCE_REMOVED) {
                forceRemoved.add(Layout.memberOf(entry.key()));
            } else {
                watermarks.put(Layout.memberOf(entry.key()), edits);
            }
        });
        return intact.isPresent();
    }
}
