package io.kadmos.dht.slot;

import java.util.BitSet;
import java.util.List;

import io.kadmos.dht.message.SlotDigest;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;

/**
 * The slots that this node serves at one moment, each with its epoch (protocol.md C3). Listings and change feeds of
 * this node cover exactly these slots (protocol.md R21, R22). Immutable.
 */
public final class OpenSlots {

    private final List<SlotEpoch> epochs;
    private final BitSet slots = new BitSet();
    private final long digest;

    OpenSlots(List<SlotEpoch> epochs) {
        this.epochs = epochs;
        this.digest = SlotDigest.of(epochs);
        epochs.forEach(where -> slots.set(where.slot().index()));
    }

    /** The slots with their epochs, ascending. */
    public List<SlotEpoch> epochs() {
        return epochs;
    }

    /** A digest of all these slots and epochs; see {@link SlotDigest#of}. */
    public long digest() {
        return digest;
    }

    /** Whether a slot is included. */
    public boolean contains(Slot slot) {
        return slots.get(slot.index());
    }
}
