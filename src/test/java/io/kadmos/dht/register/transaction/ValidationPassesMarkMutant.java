package io.kadmos.dht.register.transaction;

import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.TransactionLock;
import io.kadmos.dht.register.coordinator.LockHandler;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.simulation.mutants.Private;

/** Mutant: the read of a guard passes the lock of another guarded transaction. */
final class ValidationPassesMarkMutant {

    private ValidationPassesMarkMutant() {}

    static void inspect(LockResolver resolver, Key key, TransactionLock lock, long priority, Deadline deadline,
            Consumer<LockHandler.Ending> done) {
        if (priority == LockHandler.LOWEST_PRIORITY) {
            resolver.inspect(key, lock, priority, deadline, done);
        } else {
            ((TransactionRecords) Private.get(resolver, "records")).read(lock.transaction(), deadline,
                    state -> resolver.resolve(key, lock, state, deadline, done));
        }
    }
}
