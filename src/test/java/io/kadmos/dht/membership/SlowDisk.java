package io.kadmos.dht.membership;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.runtime.EventLoop;

/** An in-memory disk. A batch becomes durable after a delay, and is lost if the node crashes before then. */
final class SlowDisk implements Disk {

    private final SortedMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
    private final EventLoop loop;
    private final Duration delay;
    private int crashes;
    private long durableEdits;

    SlowDisk(EventLoop loop, Duration delay) {
        this.loop = loop;
        this.delay = delay;
    }

    void crash() {
        crashes++;
    }

    @Override
    public void write(List<Edit> batch, Runnable durable) {
        int crashesBefore = crashes;
        loop.schedule(delay, () -> {
            if (crashes == crashesBefore) {
                batch.forEach(this::apply);
                durableEdits += batch.size();
                durable.run();
            }
        });
    }

    @Override
    public void get(byte[] key, Consumer<Reading> reply) {
        byte[] value = entries.get(key);
        reply.accept(value == null ? new Reading.Absent() : new Reading.Found(value));
    }

    @Override
    public Snapshot snapshot() {
        throw new AssertionError("no test of this disk takes a snapshot");
    }

    @Override
    public boolean isFull() {
        return false;
    }

    @Override
    public boolean isBehind() {
        return false;
    }

    @Override
    public long durableEdits() {
        return durableEdits;
    }

    @Override
    public void scan(byte[] from, byte[] to, Bounds bounds, Consumer<Scanned> reply) {
        reply.accept(Scanned.Entries.within(bounds, entries.subMap(from, to).entrySet().stream()
                .map(entry -> new Entry(entry.getKey(), entry.getValue())).iterator()));
    }

    private void apply(Edit edit) {
        byte[] value = edit.value();
        if (value == null) {
            entries.remove(edit.key());
        } else {
            entries.put(edit.key(), value);
        }
    }
}
