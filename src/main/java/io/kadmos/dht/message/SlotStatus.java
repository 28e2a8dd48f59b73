package io.kadmos.dht.message;

import java.util.Objects;

import io.kadmos.dht.record.SlotEpoch;

/**
 * A node's status for a slot, after a transition was announced to it.
 *
 * @param where the slot's newest epoch that the node knows
 * @param active whether the node's replica is active in this epoch and its disk is trusted (protocol.md C3)
 */
public record SlotStatus(SlotEpoch where, boolean active) {

    /** The epoch is required. */
    public SlotStatus {
        Objects.requireNonNull(where);
    }
}
