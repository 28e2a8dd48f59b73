package io.kadmos.dht.register.transaction;

import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.TransactionLock;
import io.kadmos.dht.register.coordinator.LockHandler;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.transaction.TransactionRecords.State;

/** Mutant: a reader that finds no record returns the value under the lock. */
final class AbsentReturnsOldMutant {

    private AbsentReturnsOldMutant() {}

    static void resolve(LockResolver resolver, Key key, TransactionLock lock, State state, Deadline deadline,
            Consumer<LockHandler.Ending> done) {
        resolver.resolve(key, lock, state, deadline,
                ending -> done.accept(state instanceof State.Absent ? new LockHandler.Ending.Undecided() : ending));
    }
}
