package io.kadmos.dht.storage;

import java.util.HashMap;
import java.util.Map;

import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;

/**
 * The slots whose replica has every record that was chosen in the previous epoch: it has merged the rows of the sealed
 * members, and has erased none since. A key without a row was then not written in that epoch, not even deleted
 * (protocol.md R12). A restart forgets this. Event loop only.
 */
public final class CompleteSlots {

    private final Map<Slot, Integer> epochs = new HashMap<>();

    /** Notes that the replica has become active from the rows of sealed members. */
    public void merged(SlotEpoch where) {
        epochs.put(where.slot(), where.epoch());
    }

    public boolean contains(SlotEpoch where) {
        Integer epoch = epochs.get(where.slot());
        return epoch != null && epoch == where.epoch();
    }

    void erased(Slot slot) {
        epochs.remove(slot);
    }
}
