package io.kadmos.dht.register.coordinator;

import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.simulation.mutants.Private;

/** Mutant: a collect returns the value under the lock of a committed transaction. */
final class CollectIgnoresLockMutant {

    private CollectIgnoresLockMutant() {}

    /** Single reads stay correct. */
    static void read(RegisterClient registers, Key key, Call call, Consumer<ReadOutcome> done) {
        registers.observe(key, LockHandler.LOWEST_PRIORITY, Deadline.of(call, registers.gateway().loop()),
                seen -> done.accept(seen.outcome()));
    }

    static void observe(RegisterClient registers, Key key, long priority, Deadline deadline,
            Consumer<Observation> done) {
        ((QuorumReads) Private.get(registers, "reads"))
                .readUnderLock(new QuorumReads.Request(registers.gateway(), key, priority, deadline, done));
    }
}
