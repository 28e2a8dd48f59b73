package io.kadmos.dht.register.coordinator;

import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.ReadOutcome;

/** Mutant: a review reads a key of its transaction like any client. */
final class ReviewWaitsForItselfMutant {

    private ReviewWaitsForItselfMutant() {}

    static void readLocked(RegisterClient registers, Key key, Call call, Consumer<ReadOutcome> done) {
        registers.read(key, call, done);
    }
}
