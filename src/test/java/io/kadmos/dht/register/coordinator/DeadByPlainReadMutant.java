package io.kadmos.dht.register.coordinator;

import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.ReadOutcome;

/** Mutant: a collector declares an upload dead after an ordinary read of the client's key. */
final class DeadByPlainReadMutant {

    private DeadByPlainReadMutant() {}

    static void settle(RegisterClient client, Key key, Call call, Consumer<ReadOutcome> done) {
        client.read(key, call, done);
    }
}
