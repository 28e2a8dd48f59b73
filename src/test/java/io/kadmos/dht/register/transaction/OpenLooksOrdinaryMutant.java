package io.kadmos.dht.register.transaction;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;

/** Mutant: the previous release takes the record of a guarded transaction for an ordinary one. */
final class OpenLooksOrdinaryMutant {

    private OpenLooksOrdinaryMutant() {}

    static Body ofOpen(boolean isGuarded) {
        return isGuarded ? new Body("", Bytes.wrap(new byte[]{0})) : TransactionCodec.ofOpen(false);
    }
}
