package io.kadmos.dht.register.transaction;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Applied;
import io.kadmos.dht.register.CommittedWrite;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.register.coordinator.round.Deadline;

/** Mutant: a transaction locks its keys before its record exists. */
final class LockBeforeRecordMutant {

    private LockBeforeRecordMutant() {}

    static void create(TransactionRecords records, Version transaction, boolean isGuarded, Deadline deadline,
            Consumer<WriteOutcome> done) {
        done.accept(new Written(new Applied(transaction, true, null, OptionalLong.empty(), null), 3, 3));
    }

    static void commit(TransactionRecords records, Version transaction, Version open,
            SequencedMap<Key, Optional<CommittedWrite>> keys, Deadline deadline, Consumer<WriteOutcome> done) {
        records.create(transaction, false, deadline, created -> {
            if (created instanceof Written written) {
                records.commit(transaction, written.applied().version(), keys, deadline, done);
            } else {
                done.accept(created);
            }
        });
    }
}
