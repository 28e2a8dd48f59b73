package io.kadmos.dht.storage;

import io.kadmos.dht.runtime.Disk.Reading;

/** Mutant: a row whose separate value is missing counts as absent. */
final class MissingBodyIsAbsentMutant {

    private MissingBodyIsAbsentMutant() {}

    static RowContent content(StoredRow.Separate row, Reading reading) {
        return reading instanceof Reading.Absent ? RowContent.ABSENT : BodyTable.content(row, reading);
    }
}
