package io.kadmos.dht.register.upkeep;

import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.StoredRecord;

/** A mutant: a replica forgets every tombstone, also those of the present epoch. */
final class PresentForgottenMutant {

    private PresentForgottenMutant() {}

    static boolean isForgettable(OldTombstones forgetting, SlotEpoch where, StoredRecord row) {
        return row.header().tombstone();
    }
}
