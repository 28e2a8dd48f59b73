package io.kadmos.dht.register.transaction;

import java.util.function.Consumer;

import io.kadmos.dht.record.TransactionKeys;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.transaction.TransactionRecords.State;

/** Mutant: one member's copy of a transaction record is believed. */
final class StateReadLocallyMutant {

    private StateReadLocallyMutant() {}

    static void read(TransactionRecords records, Version transaction, Deadline deadline, Consumer<State> done) {
        records.registers().readLocal(TransactionKeys.ofRecord(transaction), deadline.call(),
                outcome -> done.accept(TransactionRecords.state(outcome)));
    }
}
