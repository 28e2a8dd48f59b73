package io.kadmos.dht.storage;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.kadmos.dht.runtime.Disk;

/** A disk in memory whose writes become durable when the test says so; reads see every write at once. */
public final class ManualDisk implements Disk {

    private final TreeMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
    private final Queue<Runnable> syncing = new ArrayDeque<>();
    private boolean isFull;
    private boolean isBehind;
    private boolean unreadable;
    private char wornTable = Character.MAX_VALUE;
    private boolean keepsNextAnswer;
    private final Queue<Runnable> keptAnswers = new ArrayDeque<>();
    private long durableEdits;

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
        if (unreadable || from[0] == wornTable) {
            reply.accept(new Scanned.Unreadable("for now"));
            return;
        }
        reply(reply, Scanned.Entries.within(bounds, entries.subMap(from, to).entrySet().stream()
                .map(entry -> new Entry(entry.getKey(), entry.getValue().clone())).iterator()));
    }

    private <T> void reply(Consumer<T> reply, T read) {
        if (keepsNextAnswer) {
            keepsNextAnswer = false;
            keptAnswers.add(() -> reply.accept(read));
        } else {
            reply.accept(read);
        }
    }

    @Override
    public boolean isFull() {
        return isFull;
    }

    /** Says from now on that it is full. */
    void fillUp() {
        isFull = true;
    }

    @Override
    public boolean isBehind() {
        return isBehind;
    }

    /** Says from now on that it is behind. */
    public void fallBehind() {
        isBehind = true;
    }

    /** Is behind no longer. */
    public void catchUp() {
        isBehind = false;
    }

    @Override
    public long durableEdits() {
        return durableEdits;
    }

    /** Makes all batches durable that were written so far, and those that are written in consequence. */
    public void sync() {
        for (Runnable next = syncing.poll(); next != null; next = syncing.poll()) {
            next.run();
        }
    }

    /** Fails every read from now on, or does not any more. */
    public void unreadable(boolean now) {
        unreadable = now;
    }

    /** Fails from now on every scan of the keys that begin with a byte. */
    void wearOut(char table) {
        wornTable = table;
    }

    /** Keeps the answer to the next read until {@link #reply()}. */
    public void keepNextAnswer() {
        keepsNextAnswer = true;
    }

    /** Gives the oldest answer that it kept. */
    public void reply() {
        keptAnswers.remove().run();
    }

    /** Flips one bit in every value whose key begins with a byte. */
    public void damage(char table) {
        for (Map.Entry<byte[], byte[]> entry : entries.entrySet()) {
            if (entry.getKey()[0] == table) {
                entry.getValue()[entry.getValue().length / 2] ^= 1;
            }
        }
    }

    /** The number of keys that begin with a byte. */
    long count(char table) {
        return entries.keySet().stream().filter(key -> key[0] == table).count();
    }
}
