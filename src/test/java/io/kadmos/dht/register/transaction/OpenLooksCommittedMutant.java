package io.kadmos.dht.register.transaction;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;

/** Mutant: the previous release takes the record of a guarded transaction for a committed one. */
final class OpenLooksCommittedMutant {

    private OpenLooksCommittedMutant() {}

    static Body ofOpen(boolean isGuarded) {
        return isGuarded ? new Body("", Bytes.wrap(new byte[]{1})) : TransactionCodec.ofOpen(false);
    }
}
