package io.kadmos.dht.storage;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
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
 * Remembers, for every other disk, the greatest number of durable edits with which this node saw it. With these marks a
 * node recognises a disk that was put back to an earlier state (protocol.md B1). A mark becomes durable about two
 * seconds after it was seen, together with others. At the bound of 1 024 marks, the one of the disk that this node has
 * not heard of for the longest time is dropped. Event loop only.
 */
public final class PeerWriteWatermarks {

    /** The mark of a disk that was given up: more edits than a disk can ever have (protocol.md B7). */
    public static final long GIVEN_UP = Long.MAX_VALUE;

    static final int MAX_MARKS = 1_024;
    static final Duration WRITE_AFTER = Duration.ofSeconds(2);

    private final Disk disk;
    private final EventLoop loop;
    /** The disk that this node heard of last comes last. */
    private final Map<Member, Long> watermarks = new LinkedHashMap<>();
    private final Set<Member> unwritten = new LinkedHashSet<>();
    private long writtenEdits;

    /** The marks on a disk; none are known before {@link #load}. */
    public PeerWriteWatermarks(Disk disk, EventLoop loop) {
        this.disk = disk;
        this.loop = loop;
    }

    /**
     * Reads all marks. Fails if one cannot be read or is damaged: without it this node would confirm a disk that was
     * put back, or given up (protocol.md B3).
     */
    public void load(Consumer<Optional<StorageException>> loaded) {
        byte[][] range = Layout.watermarks();
        disk.scan(range[0], range[1], Bounds.of(MAX_MARKS), scanned -> loaded.accept(switch (scanned) {
            case Scanned.Unreadable(var reason) ->
                Optional.of(StorageException.damaged("marks of other disks: " + reason));
            case Scanned.Entries(var entries, _) -> entries.stream().allMatch(this::take)
                    ? Optional.empty()
                    : Optional.of(StorageException.damaged("marks of other disks: a checksum is wrong"));
        }));
    }

    /** The greatest number of durable edits with which this node saw a disk; 0 if it never did. */
    public long of(Member member) {
        return watermarks.getOrDefault(member, 0L);
    }

    /** Whether a disk was given up for good (protocol.md B7). */
    public boolean isGivenUp(Member member) {
        return of(member) == GIVEN_UP;
    }

    /** Records that a disk was seen with this number of durable edits. The caller does not wait for the write. */
    public void seen(Member member, long edits) {
        long known = of(member);
        watermarks.remove(member);
        watermarks.put(member, Math.max(known, edits));
        if (edits > known) {
            write(member);
        }
        if (watermarks.size() > MAX_MARKS) {
            Iterator<Member> oldest = watermarks.keySet().iterator();
            write(oldest.next());
            oldest.remove();
        }
    }

    /**
     * Gives up disks: this node never believes them again (protocol.md B7). Runs {@code durable} when that is durable.
     */
    public void giveUp(List<Member> lost, Runnable durable) {
        List<Edit> batch = new ArrayList<>(lost.size());
        for (Member member : lost) {
            watermarks.remove(member);
            watermarks.put(member, GIVEN_UP);
            batch.add(new Edit(Layout.mark(member), Checksum.append(MetadataFormat.number(GIVEN_UP))));
        }
        writtenEdits += batch.size();
        disk.write(batch, durable);
    }

    /**
     * How many edits of this node's own disk only wrote marks. They are no reason to tell the other nodes a new number.
     */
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
            Long edits = watermarks.get(member);
            batch.add(new Edit(Layout.mark(member),
                    edits == null ? null : Checksum.append(MetadataFormat.number(edits))));
        }
        unwritten.clear();
        writtenEdits += batch.size();
        disk.write(batch, () -> {});
    }

    /** Returns whether the mark is intact. */
    private boolean take(Entry entry) {
        Optional<ByteBuffer> intact = Checksum.verify(entry.value());
        intact.ifPresent(edits -> watermarks.put(Layout.memberOf(entry.key()), edits.getLong()));
        return intact.isPresent();
    }
}
