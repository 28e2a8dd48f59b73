package io.kadmos.dht.register.coordinator.listing;

import java.util.Map;
import java.util.Optional;

import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Summary;

/** Mutant: a listing reports a locked record like any other. */
final class LockListedMutant {

    private LockListedMutant() {}

    static boolean isLocked(Map<Member, Optional<Summary>> reported) {
        return false;
    }
}
