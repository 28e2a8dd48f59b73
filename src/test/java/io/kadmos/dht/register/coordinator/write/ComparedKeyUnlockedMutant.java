package io.kadmos.dht.register.coordinator.write;

import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.simulation.mutants.Private;

/** Mutant: a key that a transaction only reads or compares is not locked. */
final class ComparedKeyUnlockedMutant {

    private ComparedKeyUnlockedMutant() {}

    static Decision decide(TakeTransactionLock operation, Promises promises, Ballot ballot, TrustedTime now) {
        Decision decision = operation.decide(promises, ballot, now);
        return Private.get(operation, "intent") == TakeTransactionLock.Intent.READ
                && decision instanceof Decision.Propose(var record, var result)
                        ? new Decision.Propose(new StoredRecord(record.header().unlocked(), record.body()), result)
                        : decision;
    }
}
