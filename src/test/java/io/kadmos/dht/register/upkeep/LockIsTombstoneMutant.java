package io.kadmos.dht.register.upkeep;

import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.SlotEpoch;

/** Mutant: the lock of an absent key is dropped like a tombstone. */
final class LockIsTombstoneMutant {

    private LockIsTombstoneMutant() {}

    static boolean isForgettable(OldTombstones tombstones, SlotEpoch where, RecordHeader header) {
        return header.unlocked().tombstone() && header.accepted().epoch() < where.epoch();
    }
}
