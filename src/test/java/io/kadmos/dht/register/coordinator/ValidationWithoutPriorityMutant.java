package io.kadmos.dht.register.coordinator;

import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.coordinator.round.Deadline;

/** Mutant: the read of a guard waits for a younger transaction. */
final class ValidationWithoutPriorityMutant {

    private ValidationWithoutPriorityMutant() {}

    static void observe(RegisterClient registers, Key key, long priority, Deadline deadline,
            Consumer<Observation> done) {
        registers.observe(key, LockHandler.LOWEST_PRIORITY, deadline, done);
    }
}
