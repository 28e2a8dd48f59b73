package io.kadmos.simulation.runtime;

import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.kadmos.dht.runtime.Disk;

/** What a {@link SimulatedDisk} showed at one moment, including the batches that a crash would still have lost. */
record SimulatedSnapshot(NavigableMap<RowName, byte[]> entries, BooleanSupplier hasReadError, Consumer<Runnable> soon,
        Runnable closed) implements Disk.Snapshot {

    @Override
    public void get(byte[] key, Consumer<Disk.Reading> reply) {
        byte[] value = entries.get(new RowName(key));
        Disk.Reading found = value == null ? new Disk.Reading.Absent() : new Disk.Reading.Found(value);
        Disk.Reading reading = hasReadError.getAsBoolean() ? new Disk.Reading.Unreadable("simulated") : found;
        soon.accept(() -> reply.accept(reading));
    }

    /** Returns at most half of a longer range, so that a slot has several pages, which end at different keys. */
    @Override
    public void scan(byte[] from, byte[] to, Disk.Bounds bounds, Consumer<Disk.Scanned> reply) {
        SortedMap<RowName, byte[]> range = entries.subMap(new RowName(from), new RowName(to));
        int most = Math.min(Math.max(3, range.size() / 2), bounds.entries());
        Disk.Scanned scanned = hasReadError.getAsBoolean()
                ? new Disk.Scanned.Unreadable("simulated")
                : Disk.Scanned.Entries.within(new Disk.Bounds(most, bounds.bytes()),
                        range.entrySet().stream()
                                .map(entry -> new Disk.Entry(entry.getKey().bytes(), entry.getValue())).iterator());
        soon.accept(() -> reply.accept(scanned));
    }

    @Override
    public void close() {
        closed.run();
    }
}
