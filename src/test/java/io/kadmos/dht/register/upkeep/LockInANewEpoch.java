package io.kadmos.dht.register.upkeep;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.runtime.FakeLoop;
import io.kadmos.dht.slot.DiskTrust;
import io.kadmos.dht.slot.SlotTable;
import io.kadmos.dht.storage.ManualDisk;
import io.kadmos.dht.storage.NodeMetadata;
import io.kadmos.dht.storage.PlainRows;
import io.kadmos.dht.storage.PromiseCeiling;
import io.kadmos.dht.storage.Rows;
import io.kadmos.dht.storage.SlotStates;

/** An absent key stays locked until the tombstones of its epoch are dropped, because its transaction has no quorum. */
public final class LockInANewEpoch {

    private LockInANewEpoch() {}

    /** Whether the lock is gone afterwards; empty if it was never stored. */
    public static Optional<Boolean> isDropped(long seed) {
        Member self = new Member(Id.ofNode("c", "self"), new DiskId(1, 1));
        Key key = Key.of("key-" + seed);
        Slot slot = SlotSpace.DEFAULT.slotOf(key.id());
        ManualDisk disk = new ManualDisk();
        FakeLoop loop = new FakeLoop();
        Rows rows = PlainRows.of(disk, new PromiseCeiling(new NodeMetadata(disk), loop), 1 << 20, _ -> {});
        SlotTable table = new SlotTable(self, new SlotStates(disk), rows, new DiskTrust(self, 0));
        table.adopt(new BootstrapRecord(List.of(self), 1, SlotSpace.DEFAULT));
        Ballot ballot = new Ballot(1, HybridClock.at(FakeLoop.NOW), 7);
        RecordHeader tombstone = new RecordHeader(ballot, new Version(ballot.hlc(), 7), true, RecordHeader.NEVER,
                WriteHistory.beginningIn(1));
        Map.of(Key.of("deleted"), tombstone, key, tombstone.lockedBy(new Version(1, 1), 1)).forEach((name, header) -> {
            StoredRecord record = new StoredRecord(header, Body.NONE);
            rows.cover(record, () -> rows.load(slot, name, row -> rows.store(row, record, () -> {})));
        });
        disk.sync();
        loop.fireTimers();
        ConfigurationTransition second = new ConfigurationTransition(new Configuration(1, List.of(self)),
                new Configuration(2, List.of(self)));
        table.learn(slot, second);
        table.activate(slot, second, Set.of(), () -> {});
        disk.sync();
        if (rows.count(slot) != 2) {
            return Optional.empty();
        }
        new OldTombstones(table, rows, new FakeLoop()).forgetAll(new SlotEpoch(slot, 2));
        return Optional.of(rows.count(slot) == 0);
    }
}
