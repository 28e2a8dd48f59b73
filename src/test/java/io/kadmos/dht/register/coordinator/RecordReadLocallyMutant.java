package io.kadmos.dht.register.coordinator;

import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.ReadOutcome;

/** Mutant: a collector trusts one member that has no upload record. */
final class RecordReadLocallyMutant {

    private RecordReadLocallyMutant() {}

    static void read(RegisterClient client, Key key, Call call, Consumer<ReadOutcome> done) {
        if (key.isOfUpload()) {
            client.readLocal(key, call, done);
        } else {
            client.read(key, call, done);
        }
    }
}
