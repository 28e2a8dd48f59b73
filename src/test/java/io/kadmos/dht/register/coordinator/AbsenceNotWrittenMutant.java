package io.kadmos.dht.register.coordinator;

import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.ReadOutcome;

/** Mutant: the round of a repair writes nothing if its quorum has no row, although another member has one. */
final class AbsenceNotWrittenMutant {

    private AbsenceNotWrittenMutant() {}

    static void settle(RegisterClient registers, Key key, Call call, Consumer<ReadOutcome> done) {
        registers.repair(key, call, done);
    }
}
