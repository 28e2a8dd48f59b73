package io.kadmos.dht.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.runtime.FakeLoop;

/** Provides a row store on a disk that survives restarts. */
abstract class RowsFixture {

    static final Key KEY = Key.of("a key");
    static final Slot SLOT = SlotSpace.DEFAULT.slotOf(KEY.id());
    static final Member SELF = new Member(KEY.id(), new DiskId(1, 2));
    static final SlotState STATE = SlotState.first(new Configuration(1, List.of(SELF)), SELF);

    final ManualDisk disk = new ManualDisk();
    final FakeLoop loop = new FakeLoop();
    final List<NodeEvent> events = new ArrayList<>();
    final List<Key> reportedCorrupt = new ArrayList<>();
    /** Takes effect at the next restart. */
    BodyTable.Format format = PlainRows.FORMAT;
    Rows rows = restart(1 << 20);

    static List<Key> keys(int count) {
        return IntStream.range(0, count).mapToObj(i -> Key.of("key " + i)).toList();
    }

    Row row() {
        AtomicReference<Row> loaded = new AtomicReference<>();
        rows.load(SLOT, KEY, loaded::set);
        return loaded.get();
    }

    void store(StoredRecord record) {
        store(KEY, record);
    }

    void store(Key key, StoredRecord record) {
        store(SlotSpace.DEFAULT.slotOf(key.id()), key, record);
    }

    void store(Slot slot, Key key, StoredRecord record) {
        rows.cover(record, () -> rows.load(slot, key, row -> rows.store(row, record, () -> {})));
        disk.sync();
        loop.run();
        disk.sync();
    }

    final Rows restart(long cacheBytes) {
        Rows started = new Rows(disk, ceiling(), cacheBytes, format, reportedCorrupt::add, events::add);
        started.start(problem -> assertThat(problem).isEmpty());
        return started;
    }

    final PromiseCeiling ceiling() {
        NodeMetadata metadata = new NodeMetadata(disk);
        metadata.load(problem -> assertThat(problem).isEmpty());
        return new PromiseCeiling(metadata, loop);
    }

    static long digestOf(StoredRecord record) {
        return SlotDigests.hash(KEY, record.header());
    }
}
