package io.kadmos.dht.register.coordinator.write;

import java.util.Optional;

import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Mutation;
import io.kadmos.simulation.mutants.Private;

/** Mutant: a write that has sent an ACCEPT fails its condition while it waits in the queue of its key. */
final class SentRefusedInQueueMutant {

    private SentRefusedInQueueMutant() {}

    static boolean isRefusedBy(Write write, Optional<Version> seen) {
        Mutation mutation = (Mutation) Private.get(write, "mutation");
        return !mutation.op().isKeyed() && !mutation.conditions().hold(seen);
    }
}
