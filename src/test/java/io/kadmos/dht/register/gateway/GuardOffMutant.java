package io.kadmos.dht.register.gateway;

import io.kadmos.dht.record.WriteHistory;

/** A mutant: a gateway takes a write for not applied although the record may have forgotten it. */
final class GuardOffMutant {

    private GuardOffMutant() {}

    static boolean isUntraceable(Write operation, WriteHistory history) {
        return false;
    }
}
