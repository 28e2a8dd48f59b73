package io.kadmos.dht.storage;

import static io.kadmos.dht.storage.SampleRows.record;

import java.util.Optional;

import io.kadmos.dht.record.Ballot;

/** States of one replica that a whole cluster reaches only through a chain of rare faults. */
public final class StorageCases extends RowsFixture {

    private StorageCases() {}

    /** Whether a replica that erased a corrupt row and crashed during the recount equals one that has the row. */
    public static Optional<Boolean> equalsAfterInterruptedRecount(long seed) {
        StorageCases replica = new StorageCases();
        replica.store(record(1, "value " + seed));
        long withTheRow = replica.rows.fingerprint(SLOT);
        replica.disk.corrupt('r');
        replica.rows = replica.restart(1 << 20);
        Row corrupt = replica.row();
        replica.disk.keepNextResponse();
        replica.rows.erase(corrupt);
        replica.disk.sync();
        return Optional.of(replica.restart(1 << 20).fingerprint(SLOT) == withTheRow);
    }

    /** A row without a record that has promised a ballot. */
    public static Row absentRowThatPromised(Ballot ballot) {
        Row row = new StorageCases().row();
        row.promise(ballot);
        return row;
    }
}
