package io.kadmos.dht.register.coordinator.write;

import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.register.Mutation;
import io.kadmos.simulation.mutants.Private;

/** Mutant: a round looks up a retry whose entry it is about to evict, and then applies it. */
final class EvictedRetryAppliedMutant {

    private EvictedRetryAppliedMutant() {}

    static @Nullable OpId lookupFor(Write write, WriteHistory history, TrustedTime now) {
        OpId op = ((Mutation) Private.get(write, "mutation")).op();
        return history.find(op).isPresent() ? op : write.lookupFor(history, now);
    }
}
