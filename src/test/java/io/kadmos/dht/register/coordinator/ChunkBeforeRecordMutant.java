package io.kadmos.dht.register.coordinator;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Applied;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;

/** Mutant: an upload writes chunks before its upload record exists. */
final class ChunkBeforeRecordMutant {

    private ChunkBeforeRecordMutant() {}

    static void write(RegisterClient client, Key key, Mutation mutation, Call call, Consumer<WriteOutcome> done) {
        if (key.isOfUpload() && !key.isChunk() && mutation.effect() instanceof Mutation.Effect.Put) {
            client.gateway().loop().schedule(Duration.ofSeconds(9), () -> client.write(key, mutation, call, _ -> {}));
            done.accept(new Written(new Applied(new Version(1, 1), true, null, OptionalLong.empty(), null), 1, 1));
        } else {
            client.write(key, mutation, call, done);
        }
    }
}
