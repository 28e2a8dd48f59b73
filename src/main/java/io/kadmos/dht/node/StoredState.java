package io.kadmos.dht.node;

import java.util.Optional;
import java.util.function.Consumer;

import io.kadmos.dht.slot.SlotTable;
import io.kadmos.dht.storage.PeerWriteWatermarks;
import io.kadmos.dht.storage.Rows;
import io.kadmos.dht.storage.StorageException;

/** A node's persistent state other than its metadata: rows, slot states and write watermarks. Event loop only. */
record StoredState(Rows rows, SlotTable table, PeerWriteWatermarks watermarks) {

    /** Loads the three parts in sequence and reports once whether the disk can be trusted. */
    void load(Consumer<Optional<StorageException>> loaded) {
        rows.start(problem -> unless(problem, loaded,
                () -> table.load(trouble -> unless(trouble, loaded, () -> watermarks.load(loaded)))));
    }

    private static void unless(Optional<StorageException> problem, Consumer<Optional<StorageException>> loaded,
            Runnable proceed) {
        problem.ifPresentOrElse(_ -> loaded.accept(problem), proceed);
    }
}
