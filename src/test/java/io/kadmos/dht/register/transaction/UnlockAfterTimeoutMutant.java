package io.kadmos.dht.register.transaction;

import java.util.function.Consumer;

import io.kadmos.dht.event.NodeEvent.AbortCause;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.transaction.TransactionRecords.State;

/** Mutant: a gateway removes its locks when the outcome of its commit is unknown. */
final class UnlockAfterTimeoutMutant {

    private UnlockAfterTimeoutMutant() {}

    static void decide(LockResolver resolver, Version transaction, AbortCause cause, Deadline deadline,
            Consumer<State> done) {
        if (cause == null) {
            done.accept(new State.Absent());
        } else {
            resolver.decide(transaction, cause, deadline, done);
        }
    }
}
