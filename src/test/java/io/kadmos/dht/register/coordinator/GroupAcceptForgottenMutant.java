package io.kadmos.dht.register.coordinator;

import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.write.Write;

/** Mutant: a write that its group has not decided starts again as a new write. */
final class GroupAcceptForgottenMutant {

    private GroupAcceptForgottenMutant() {}

    static void resume(RegisterClient.Singles singles, Key key, Mutation mutation, Write write, Deadline deadline,
            Consumer<WriteOutcome> done) {
        singles.start(key, mutation, deadline, done);
    }
}
