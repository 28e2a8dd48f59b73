package io.kadmos.dht.register.upkeep;

import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.StoredRecord;

/** Mutant: a replica removes every tombstone, including those of the current epoch. */
final class PresentForgottenMutant {

    private PresentForgottenMutant() {}

    static boolean isForgettable(OldTombstones forgetting, SlotEpoch where, StoredRecord row) {
        return row.header().tombstone();
    }
}
