package io.kadmos.dht.register.coordinator.write;

import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.register.coordinator.write.RegisterOperation.Result;

/** Mutant: a lock counts as removed when one member has removed it. */
final class CleanupBeforeChosenMutant {

    private CleanupBeforeChosenMutant() {}

    static Decision confirm(ReleaseTransactionLock operation, Promises promises, Ballot ballot, TrustedTime now) {
        return new Decision.Resolution(new Result.Kept(promises.newest(ballot.epoch())));
    }
}
