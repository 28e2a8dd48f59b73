package io.kadmos.dht.register.coordinator;

import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.coordinator.write.CommitGuard;

/** Mutant: a gateway reads the upload record before the first phase of the commit. */
final class OpenReadBeforePrepareMutant {

    private OpenReadBeforePrepareMutant() {}

    static void commit(RegisterClient client, Key key, Mutation mutation, CommitGuard guard, Call call,
            Consumer<WriteOutcome> done) {
        if (guard == null) {
            client.commit(key, mutation, null, call, done);
            return;
        }
        client.read(guard.key(), call, outcome -> {
            if (outcome instanceof Read(var value)
                    && value.filter(found -> found.body().equals(guard.expected())).isPresent()) {
                client.commit(key, mutation, null, call, done);
            } else {
                done.accept(new NotApplied(NotApplied.Reason.UPLOAD_CLOSED));
            }
        });
    }
}
