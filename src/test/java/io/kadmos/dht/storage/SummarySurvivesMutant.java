package io.kadmos.dht.storage;

import java.util.Optional;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.runtime.Disk.Edit;

/** Mutant: the first overwrite of a small value leaves the summary of its creation in the key index. */
final class SummarySurvivesMutant {

    private SummarySurvivesMutant() {}

    static Optional<Edit> edit(KeyIndex index, Key key, StoredRecord before, StoredRecord after) {
        return index.edit(key, before, after)
                .filter(edit -> before == null || edit.value() == null || edit.value().length > 0);
    }
}
