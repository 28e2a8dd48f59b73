package io.kadmos.dht.storage;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.kadmos.dht.runtime.Disk;

/** An in-memory disk whose writes become durable when the test syncs it. Reads see every write immediately. */
public final class ManualDisk implements Disk {

    private final TreeMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
    private final Queue<Runnable> syncing = new ArrayDeque<>();
    private boolean isFull;
    private long bytesUntilReserve = Long.MAX_VALUE;
    private boolean isBehind;
    private boolean unreadable;
    private char failingTable = Character.MAX_VALUE;
    private boolean keepsNextResponse;
    private final Queue<Runnable> keptResponses = new ArrayDeque<>();
    private long durableEdits;
    private byte[] lastScanStart = {};

    @Override
    public void write(List<Edit> batch, Runnable durable) {
        for (Edit edit : batch) {
            if (edit.value() == null) {
                entries.remove(edit.key());
            } else {
                entries.put(edit.key(), edit.value());
            }
        }
        syncing.add(() -> {
            durableEdits += batch.size();
            durable.run();
        });
    }

    @Override
    public void get(byte[] key, Consumer<Reading> reply) {
        if (unreadable) {
            reply.accept(new Reading.Unreadable("for now"));
            return;
        }
        byte[] value = entries.get(key);
        reply(reply, value == null ? new Reading.Absent() : new Reading.Found(value.clone()));
    }

    @Override
    public void scan(byte[] from, byte[] to, Bounds bounds, Consumer<Scanned> reply) {
        lastScanStart = from;
        if (unreadable || from[0] == failingTable) {
            reply.accept(new Scanned.Unreadable("for now"));
            return;
        }
        reply(reply, Scanned.Entries.within(bounds, entries.subMap(from, to).entrySet().stream()
                .map(entry -> new Entry(entry.getKey(), entry.getValue().clone())).iterator()));
    }

    private <T> void reply(Consumer<T> reply, T read) {
        if (keepsNextResponse) {
            keepsNextResponse = false;
            keptResponses.add(() -> reply.accept(read));
        } else {
            reply.accept(read);
        }
    }

    @Override
    public Snapshot snapshot() {
        throw new AssertionError("no test of this disk takes a snapshot");
    }

    @Override
    public boolean isFull() {
        return isFull;
    }

    @Override
    public long bytesUntilReserve() {
        return bytesUntilReserve;
    }

    /** Makes the disk report that only its reserve is left. */
    public void reachReserve() {
        bytesUntilReserve = 0;
    }

    /** Makes the disk report that it is full. */
    public void fillUp() {
        isFull = true;
    }

    @Override
    public boolean isBehind() {
        return isBehind;
    }

    /** Makes the disk report that it is lagging. */
    public void fallBehind() {
        isBehind = true;
    }

    /** Makes the disk stop reporting that it is lagging. */
    public void catchUp() {
        isBehind = false;
    }

    @Override
    public long durableEdits() {
        return durableEdits;
    }

    /** Makes all batches written so far durable, including any batches that are written as a result. */
    public void sync() {
        for (Runnable next = syncing.poll(); next != null; next = syncing.poll()) {
            next.run();
        }
    }

    /** Starts or stops failing every read. */
    public void unreadable(boolean now) {
        unreadable = now;
    }

    /** Makes every later scan of the keys with the given first byte fail. */
    void wearOut(char table) {
        failingTable = table;
    }

    /** Delays the result of the next read until {@link #reply()}. */
    public void keepNextResponse() {
        keepsNextResponse = true;
    }

    /** Delivers the oldest delayed result. */
    public void reply() {
        keptResponses.remove().run();
    }

    /** Flips one bit in every value whose key has the given first byte. */
    public void corrupt(char table) {
        for (Map.Entry<byte[], byte[]> entry : entries.entrySet()) {
            if (entry.getKey()[0] == table) {
                entry.getValue()[entry.getValue().length / 2] ^= 1;
            }
        }
    }

    byte[] lastScanStart() {
        return lastScanStart;
    }

    /** The number of keys with the given first byte. */
    long count(char table) {
        return entries.keySet().stream().filter(key -> key[0] == table).count();
    }
}
