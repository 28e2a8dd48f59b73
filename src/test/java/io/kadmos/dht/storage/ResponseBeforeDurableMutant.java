package io.kadmos.dht.storage;

import io.kadmos.dht.record.StoredRecord;

/** Mutant: a replica acknowledges an accepted record before the record is durable. */
final class ResponseBeforeDurableMutant {

    private ResponseBeforeDurableMutant() {}

    static void store(Rows rows, Row row, StoredRecord record, Runnable durable) {
        rows.store(row, record, () -> {});
        durable.run();
    }
}
