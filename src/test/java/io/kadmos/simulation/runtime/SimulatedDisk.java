package io.kadmos.simulation.runtime;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.runtime.Disk;
import io.kadmos.simulation.faults.CorruptionLedger;

/**
 * The disk of one machine; it outlives the processes that use it. Reads see every batch immediately, but a crash loses
 * the unsynced batches, either all of them or all from some batch on. Corruption affects only records, and never too
 * many copies of one record. Unreadable node metadata prevents startup, and is a separate fault.
 */
public final class SimulatedDisk {

    /** Stands for the format in the identity file. It is in no table of the node. */
    public static final RowName FORMAT = new RowName(new byte[]{'I'});

    private static final long MAX_READ_NANOS = 300_000;
    private static final long RETRY_NANOS = 500_000_000;
    /** A slow sync or a state transfer queues more batches than this. */
    private static final int QUEUED_BATCHES = 32;

    private final int machine;
    private final Scheduler scheduler;
    private final RandomGenerator random;
    private final CorruptionLedger ledger;
    private final Consumer<RowWrite> observer;
    private final TreeMap<RowName, byte[]> durable = new TreeMap<>();
    private final TreeMap<RowName, byte[]> visible = new TreeMap<>();
    private final Deque<Batch> unsynced = new ArrayDeque<>();
    private DiskHealth health = DiskHealth.GOOD;
    private final SimulatedVolume volume = new SimulatedVolume();
    private boolean hanging;
    private ReadFaults faults = new ReadFaults();
    /** Completions that are delayed while the disk hangs. */
    private final List<Runnable> held = new ArrayList<>();
    private long durableEdits;
    private long reads;
    private long syncs;
    private long entriesScanned;
    private long rangesRead;
    private long rowNanos;
    private long scansEndNanos;
    private int openScans;
    private int mostOpenScans;
    private int openSnapshots;
    private @Nullable Snapshot snapshot;
    private @Nullable Session session;

    /** Everything that was durable at one moment. */
    private record Snapshot(Map<RowName, byte[]> rows, long edits) {}

    private record Batch(List<Disk.Edit> edits, Runnable durable) {}

    public SimulatedDisk(int machine, Scheduler scheduler, RandomGenerator random, CorruptionLedger ledger,
            Consumer<RowWrite> observer) {
        this.machine = machine;
        this.scheduler = scheduler;
        this.random = random;
        this.ledger = ledger;
        this.observer = observer;
    }

    /** Opens the disk for a process. */
    public Disk open(SimulatedLoop loop) {
        session = new Session(loop);
        volume.count(visible);
        openScans = 0;
        mostOpenScans = 0;
        openSnapshots = 0;
        return session;
    }

    /** Simulates a crash: a random prefix of the unsynced batches survives. */
    public void crash() {
        for (int survivors = random.nextInt(unsynced.size() + 1); survivors > 0; survivors--) {
            makeDurable(unsynced.removeFirst());
        }
        session = null;
        unsynced.clear();
        visible.clear();
        visible.putAll(durable);
    }

    /** Simulates a graceful exit: all submitted batches become durable. */
    public void closed() {
        while (!unsynced.isEmpty()) {
            makeDurable(unsynced.removeFirst());
        }
        session = null;
    }

    /** Erases the disk. */
    public void wipe() {
        durable.clear();
        visible.clear();
        durableEdits = 0;
        snapshot = null;
        faults = new ReadFaults();
        ledger.replaced(machine);
    }

    /** Takes a snapshot of the durable contents, unless some of them are corrupt. */
    public void takeSnapshot() {
        if (ledger.isClean()) {
            snapshot = new Snapshot(new TreeMap<>(durable), durableEdits);
        }
    }

    /** The write sequence number of the snapshot, if there is a snapshot. */
    public OptionalLong snapshotChanges() {
        return snapshot == null ? OptionalLong.empty() : OptionalLong.of(snapshot.edits);
    }

    /** The rows of the snapshot; empty if there is no snapshot. */
    public Map<RowName, byte[]> snapshotRows() {
        return snapshot == null ? Map.of() : snapshot.rows;
    }

    /** Restores the snapshot; no process may be running. */
    public void rollBack() {
        Snapshot earlier = Objects.requireNonNull(snapshot);
        durable.clear();
        durable.putAll(earlier.rows);
        visible.clear();
        visible.putAll(earlier.rows);
        volume.count(visible);
        durableEdits = earlier.edits;
        ledger.replaced(machine);
    }

    /** Replaces the contents with a copy of what is currently durable on another disk. */
    public void copy(SimulatedDisk other) {
        durable.putAll(other.durable);
        visible.putAll(other.durable);
        durableEdits = other.durableEdits;
    }

    /** Sets whether the disk reports that it is above its high watermark. */
    public void full(boolean isFull) {
        volume.aboveWatermark(isFull);
    }

    public SimulatedVolume volume() {
        return volume;
    }

    /** From now on, scans run one after another, and take this long for each entry. */
    public void rowCost(Duration cost) {
        rowNanos = cost.toNanos();
    }

    public void health(DiskHealth changed) {
        health = changed;
    }

    /** Starts or ends a hang, during which operations neither complete nor fail. Cached reads still succeed. */
    public void hang(boolean isHanging) {
        hanging = isHanging;
        if (!hanging) {
            List<Runnable> finished = List.copyOf(held);
            held.clear();
            finished.forEach(Runnable::run);
        }
    }

    private void after(long nanos, Runnable finished) {
        scheduler.after(nanos, () -> {
            if (hanging) {
                held.add(finished);
            } else {
                finished.run();
            }
        });
    }

    /** Makes every range that contains this row unreadable; null makes all ranges readable again. */
    public void wear(@Nullable RowName row) {
        faults.failing = row;
    }

    /**
     * Makes one entry that is not a record read with a flipped bit until it is rewritten. Returns whether the disk has
     * such an entry.
     */
    public boolean spoil() {
        List<RowName> others = durable.entrySet().stream()
                .filter(entry -> !entry.getKey().row().isRecord() && entry.getValue().length > 0).map(Map.Entry::getKey)
                .toList();
        faults.corrupted = others.isEmpty() ? null : others.get(random.nextInt(others.size()));
        return faults.corrupted != null;
    }

    /** Flips one bit of a stored record or loses its separate value if the ledger allows; returns whether it did. */
    public boolean rot() {
        List<RowName> records = durable.keySet().stream().filter(RowName::isRecord).toList();
        if (records.isEmpty()) {
            return false;
        }
        RowName row = records.get(random.nextInt(records.size()));
        if (!ledger.mayCorrupt(row, machine)) {
            return false;
        }
        RowName entry = durable.containsKey(row.body()) && random.nextInt(3) > 0 ? row.body() : row;
        byte[] stored = Objects.requireNonNull(durable.get(entry));
        byte[] rotten = stored.clone();
        rotten[random.nextInt(rotten.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        byte[] left = entry.isBody() && random.nextBoolean() ? null : rotten;
        apply(durable, entry, left);
        if (unsynced.stream().flatMap(batch -> batch.edits().stream())
                .noneMatch(edit -> Arrays.equals(edit.key(), row.bytes()))) {
            apply(visible, entry, left);
        }
        return true;
    }

    /** Flips one bit of a stored record, even if the cluster cannot tolerate that. */
    public void corrupt(RowName row) {
        byte[] rotten = Objects.requireNonNull(durable.get(row)).clone();
        rotten[rotten.length / 2] ^= 1;
        put(row, rotten);
    }

    /** Removes entries without any trace, such as the values that are stored apart; no process may be running. */
    public void lose(Predicate<RowName> isLost) {
        List.of(durable, visible).forEach(entries -> entries.keySet().removeIf(isLost));
    }

    /** Writes a row as if an earlier process had written it; no process may be running. */
    public void put(RowName row, byte[] value) {
        durable.put(row, value);
        apply(visible, row, value);
    }

    /** The contents that would survive a crash at this moment. */
    public NavigableMap<RowName, byte[]> durable() {
        return Collections.unmodifiableNavigableMap(durable);
    }

    /** How many single entries were read so far. */
    public long reads() {
        return reads;
    }

    public long entriesScanned() {
        return entriesScanned;
    }

    public long syncs() {
        return syncs;
    }

    /** How many scans there were so far. */
    public long rangesRead() {
        return rangesRead;
    }

    /** The peak number of concurrent scans by the running process. On a real disk, writes queue behind scans. */
    public int mostOpenScans() {
        return mostOpenScans;
    }

    /** How many snapshots the running process has taken for backups, and not closed. */
    public int openSnapshots() {
        return openSnapshots;
    }

    /** The contents that the running process can read. */
    public NavigableMap<RowName, byte[]> visible() {
        return Collections.unmodifiableNavigableMap(visible);
    }

    private void makeDurable(Batch batch) {
        for (Disk.Edit change : batch.edits()) {
            RowName name = new RowName(change.key());
            apply(durable, name, change.value());
            ledger.mended(name, machine);
        }
        durableEdits += batch.edits().size();
    }

    @SuppressWarnings("ReferenceEquality") // only the visible entries take space
    private void apply(Map<RowName, byte[]> map, RowName name, byte @Nullable [] value) {
        byte[] before = value == null ? map.remove(name) : map.put(name, value);
        if (map == visible) {
            volume.replaced(name, before, value);
        }
    }

    /** The disk as one process sees it. */
    private final class Session implements SimulatedVolume.Mounted {

        private final SimulatedLoop loop;
        private boolean syncing;

        private Session(SimulatedLoop loop) {
            this.loop = loop;
        }

        @Override
        public void write(List<Edit> batch, Runnable durable) {
            if (session != this) {
                return;
            }
            for (Edit change : batch) {
                RowName name = new RowName(change.key());
                if (name.isRecord() || name.isSlotState() || name.isIndexEntry()) {
                    observer.accept(RowWrite.of(machine, change, batch, visible));
                }
                apply(visible, name, change.value());
                faults.corrupted = name.equals(faults.corrupted) ? null : faults.corrupted;
            }
            unsynced.add(new Batch(batch, durable));
            sync();
        }

        @Override
        public void raiseFormat() {
            if (hasEarlierFormat()) {
                write(List.of(new Edit(FORMAT.bytes(), new byte[0])), () -> {});
            }
        }

        @Override
        public boolean hasEarlierFormat() {
            return !visible.containsKey(FORMAT);
        }

        @Override
        public void get(byte[] key, Consumer<Reading> reply) {
            reads++;
            RowName name = new RowName(key);
            byte[] value = visible.get(name);
            Reading reading = value == null ? new Reading.Absent() : new Reading.Found(faults.asRead(name, value));
            if (name.row().isRecord() && health.failsRead(random) && ledger.mayCorrupt(name.row(), machine)) {
                reading = new Reading.Unreadable("simulated read error");
            }
            respondSoon(volume.denies(name) ? new Reading.Unreadable("permission denied", true) : reading, reply);
        }

        @Override
        public void scan(byte[] from, byte[] to, Bounds bounds, Consumer<Scanned> reply) {
            rangesRead++;
            // A stream of the entries would first count the whole range.
            var found = Scanned.Entries.within(bounds, visible.subMap(new RowName(from), new RowName(to)).keySet()
                    .stream().map(row -> new Entry(row.bytes(),
                            faults.asRead(row, Objects.requireNonNull(visible.get(row)))))
                    .iterator());
            boolean unreadable = faults.failsRange(new RowName(from), new RowName(to))
                    || (new RowName(from).isRecord() && health.failsRead(random));
            entriesScanned += found.entries().size();
            mostOpenScans = Math.max(mostOpenScans, ++openScans);
            Scanned result = unreadable ? new Scanned.Unreadable("simulated read error") : found;
            Runnable end = () -> {
                openScans--;
                reply.accept(result);
            };
            if (rowNanos == 0) {
                respondSoon(end, Runnable::run);
            } else {
                scansEndNanos = Math.max(scansEndNanos, scheduler.nowNanos()) + rowNanos * found.entries().size();
                after(scansEndNanos - scheduler.nowNanos(), () -> loop.execute(end));
            }
        }

        @Override
        public Disk.Snapshot snapshot() {
            openSnapshots++;
            return new SimulatedSnapshot(new TreeMap<>(visible), () -> health.failsRead(random),
                    task -> respondSoon(task, Runnable::run), () -> openSnapshots--);
        }

        @Override
        public SimulatedVolume volume() {
            return volume;
        }

        @Override
        public boolean isBehind() {
            return unsynced.size() > QUEUED_BATCHES;
        }

        @Override
        public long durableEdits() {
            return durableEdits;
        }

        /** Half of the reads are served from a cache, before the call returns. */
        private <T> void respondSoon(T found, Consumer<T> reply) {
            if (random.nextBoolean()) {
                reply.accept(found);
            } else {
                after(random.nextLong(MAX_READ_NANOS), () -> loop.execute(() -> reply.accept(found)));
            }
        }

        /** Group commit: every batch submitted before a sync begins is durable when the sync ends. */
        private void sync() {
            if (syncing || unsynced.isEmpty()) {
                return;
            }
            syncing = true;
            syncs++;
            int batches = unsynced.size();
            after(health.syncNanos(random), () -> synced(batches));
        }

        private void synced(int batches) {
            if (session != this) {
                return;
            }
            if (volume.refusesWrite()) {
                after(RETRY_NANOS, () -> synced(batches));
                return;
            }
            for (int i = 0; i < batches; i++) {
                Batch batch = unsynced.removeFirst();
                makeDurable(batch);
                loop.execute(batch.durable());
            }
            syncing = false;
            sync();
        }
    }
}
