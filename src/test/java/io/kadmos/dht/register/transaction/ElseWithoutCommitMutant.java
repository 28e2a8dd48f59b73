package io.kadmos.dht.register.transaction;

import java.util.OptionalLong;
import java.util.function.Consumer;

import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Applied;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.register.coordinator.round.Deadline;

/** Mutant: a transaction that writes nothing returns its reads although it was aborted. */
final class ElseWithoutCommitMutant {

    private ElseWithoutCommitMutant() {}

    static void abort(TransactionRecords records, Version transaction, Version open, Deadline deadline,
            Consumer<WriteOutcome> done) {
        records.abort(transaction, open, deadline,
                outcome -> done.accept(outcome instanceof PreconditionFailed(var current) && current.isEmpty()
                        ? new Written(new Applied(open, false, null, OptionalLong.empty(), null), 3, 3)
                        : outcome));
    }
}
