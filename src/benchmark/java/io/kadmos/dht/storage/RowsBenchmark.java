package io.kadmos.dht.storage;

import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.infra.Blackhole;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.coordinator.write.Samples;
import io.kadmos.dht.runtime.FakeLoop;
import io.kadmos.dht.storage.ManualDisk;
import io.kadmos.dht.storage.NodeMetadata;
import io.kadmos.dht.storage.PromiseCeiling;
import io.kadmos.dht.storage.Rows;

/** Measures row storage on an in-memory disk, which isolates the overhead that a node adds to its disk. */
@State(Scope.Thread)
public class RowsBenchmark {

    private static final int KEYS = 1_000;
    private static final long CACHE_BYTES = 1 << 20;
    private static final StoredRecord RECORD = Samples.record(1, "x".repeat(100));

    private final ManualDisk disk = new ManualDisk();
    private final Rows rows;
    private final Key[] keys = new Key[KEYS];
    private int next;

    public RowsBenchmark() {
        NodeMetadata metadata = new NodeMetadata(disk);
        metadata.load(_ -> {});
        PromiseCeiling ceiling = new PromiseCeiling(metadata, new FakeLoop());
        rows = PlainRows.of(disk, ceiling, CACHE_BYTES, _ -> {});
        rows.start(_ -> {});
        ceiling.cover(RECORD.accepted().hlc(), () -> {});
        disk.sync();
        for (int i = 0; i < KEYS; i++) {
            keys[i] = Key.of("key-" + i);
        }
    }

    @Benchmark
    public void load(Blackhole hole) {
        Key key = key();
        rows.load(SlotSpace.DEFAULT.slotOf(key.id()), key, hole::consume);
    }

    @Benchmark
    public void store(Blackhole hole) {
        Key key = key();
        Slot slot = SlotSpace.DEFAULT.slotOf(key.id());
        rows.load(slot, key, row -> rows.store(row, RECORD, () -> hole.consume(row)));
        disk.sync();
    }

    private Key key() {
        next = (next + 1) % KEYS;
        return keys[next];
    }
}
