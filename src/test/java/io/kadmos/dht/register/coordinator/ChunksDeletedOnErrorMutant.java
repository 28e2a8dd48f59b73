package io.kadmos.dht.register.coordinator;

import java.time.Duration;
import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.OutcomeUnknown;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.coordinator.write.CommitGuard;

/** Mutant: a gateway deletes the chunks of a commit whose outcome is unknown. */
final class ChunksDeletedOnErrorMutant {

    private ChunksDeletedOnErrorMutant() {}

    static void commit(RegisterClient client, Key key, Mutation mutation, CommitGuard guard, Call call,
            Consumer<WriteOutcome> done) {
        client.commit(key, mutation, guard, call, outcome -> {
            if (outcome instanceof OutcomeUnknown && mutation.effect() instanceof Mutation.Effect.Put(var body, _)) {
                Mutation delete = new Mutation(OpId.once(1), Conditions.NONE, new Mutation.Effect.Delete());
                Manifest.of(body).ifPresent(manifest -> client.commit(manifest.upload().chunkKey(0), delete, null,
                        Call.within(Duration.ofSeconds(10)), _ -> {}));
            }
            done.accept(outcome);
        });
    }
}
