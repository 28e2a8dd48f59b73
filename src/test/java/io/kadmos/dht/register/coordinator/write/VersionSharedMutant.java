package io.kadmos.dht.register.coordinator.write;

import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.TrustedTime;

/** Mutant: all updates of a round derive their version from its ballot. */
final class VersionSharedMutant {

    private VersionSharedMutant() {}

    static Decision decideAfter(Write write, StoredRecord previous, long hlc, TrustedTime now) {
        return write.decideAfter(previous, previous.accepted().hlc(), now);
    }
}
