package io.kadmos.dht.register.transaction;

import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.TransactionLock;
import io.kadmos.dht.register.coordinator.LockHandler;
import io.kadmos.dht.register.coordinator.round.Deadline;

/** Mutant: a read that has waited for a guarded transaction returns the value under its lock. */
final class OldValueAfterWaitMutant {

    private OldValueAfterWaitMutant() {}

    static void remove(LockResolver resolver, Key key, TransactionLock lock, long priority, Deadline deadline,
            Consumer<LockHandler.Ending> done) {
        resolver.remove(key, lock, priority, deadline, ending -> done
                .accept(priority == LockHandler.LOWEST_PRIORITY ? new LockHandler.Ending.Undecided() : ending));
    }
}
