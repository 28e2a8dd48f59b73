package io.kadmos.dht.register.upkeep;

import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.SlotEpoch;

/** Mutant: a replica removes every tombstone, including those of the current epoch. */
final class PresentForgottenMutant {

    private PresentForgottenMutant() {}

    static boolean isForgettable(OldTombstones forgetting, SlotEpoch where, RecordHeader header) {
        return header.tombstone();
    }
}
