package io.kadmos.dht.message;

import java.util.Objects;

import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.ReplicaState;
import io.kadmos.dht.record.Slot;

/**
 * A node's report on one slot for a recovery (protocol.md V1).
 *
 * @param transition the newest transition that the node knows
 * @param replica the state of the node's own replica
 * @param replicaEpoch the epoch in which that replica is or was active; meaningless while the replica is inactive
 */
public record SlotSurvey(Slot slot, ConfigurationTransition transition, ReplicaState replica, int replicaEpoch) {

    /** All parts are required. */
    public SlotSurvey {
        Objects.requireNonNull(slot);
        Objects.requireNonNull(transition);
        Objects.requireNonNull(replica);
    }
}
