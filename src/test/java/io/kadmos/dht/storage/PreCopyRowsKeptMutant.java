package io.kadmos.dht.storage;

import java.util.List;

import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotState;

/** Mutant: pre-copied rows that the state transfer did not confirm are kept when the replica becomes active. */
final class PreCopyRowsKeptMutant {

    private PreCopyRowsKeptMutant() {}

    static void replaceState(Rows rows, Slot slot, SlotState state, List<Row> erased, Runnable durable) {
        rows.replaceState(slot, state, List.of(), durable);
    }
}
