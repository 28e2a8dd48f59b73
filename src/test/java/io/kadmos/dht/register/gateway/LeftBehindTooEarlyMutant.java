package io.kadmos.dht.register.gateway;

import io.kadmos.dht.record.RecordHeader;

/** A mutant: a gateway takes a write for left behind by a record that an ACCEPT of it may still replace. */
final class LeftBehindTooEarlyMutant {

    private LeftBehindTooEarlyMutant() {}

    static boolean isLeftBehindBy(Write operation, RecordHeader chosen) {
        return true;
    }
}
