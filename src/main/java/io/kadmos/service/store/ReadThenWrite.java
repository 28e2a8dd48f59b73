package io.kadmos.service.store;

import java.io.IOException;
import java.util.Optional;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.service.api.Requester;

/**
 * A write that depends on the value that it has just read, and therefore requires the key to be unchanged. If that
 * condition fails although the client's conditions hold, another write came between. The client must not receive 412
 * for such a lost race, so the write starts again. Thread-safe; blocks.
 *
 * @param attempts after this many lost races, the write is not applied
 */
public record ReadThenWrite(KeyOperations store, int attempts) {

    /** Chooses what to do with a value. */
    @FunctionalInterface
    public interface Plan {

        /** The memory of the value is reserved during this call, but not while the result runs. */
        Step given(Optional<Read.Value> found) throws IOException;
    }

    /** Sends the write, or returns an outcome without one. */
    @FunctionalInterface
    public interface Step {

        /**
         * Runs the step.
         *
         * @param unchanged hold if the client's conditions do, and the key is as it was read
         */
        WriteOutcome run(Conditions unchanged) throws IOException;
    }

    /** Reads the key and runs the step that the plan chooses, under the conditions of a client. */
    public WriteOutcome run(Requester requester, Key key, Conditions conditions, Plan plan) throws IOException {
        for (int attempt = 0; attempt < attempts; attempt++) {
            Step step;
            Conditions unchanged;
            try (var found = store.read(requester, key, Consistency.LINEARIZABLE)) {
                unchanged = conditions.andUnchanged(found.get().map(Read.Value::version));
                step = plan.given(found.get());
            }
            WriteOutcome outcome = step.run(unchanged);
            if (!(outcome instanceof PreconditionFailed(var current) && conditions.hold(current))) {
                return outcome;
            }
        }
        return new NotApplied(NotApplied.Reason.OVERLOADED);
    }
}
