package io.kadmos.dht.record;

import org.jspecify.annotations.Nullable;

/**
 * One node's knowledge of a slot, and the state of its own replica. protocol.md §5 lists the state transitions.
 * Immutable: each protocol step returns a new state, which must be durable before another node learns of it
 * (protocol.md C5).
 *
 * @param replicaEpoch the epoch in which the replica is or was active; meaningless while it is inactive
 * @param promised the greatest reconfiguration ballot that this node promised in this epoch
 * @param accepted the decree that this node accepted in this epoch and whose outcome it does not know
 */
public record SlotState(ConfigurationTransition transition, ReplicaState replica, int replicaEpoch,
        @Nullable Ballot promised,
        @Nullable Decree accepted) {

    /** The state of a slot in its first epoch: active if this node is a member with this disk (protocol.md C2, F8). */
    public static SlotState first(Configuration configuration, Member self) {
        ReplicaState replica = configuration.contains(self) ? ReplicaState.ACTIVE : ReplicaState.INACTIVE;
        return new SlotState(new ConfigurationTransition(null, configuration), replica, configuration.epoch(), null,
                null);
    }

    /** The newest configuration that this node knows. */
    public Configuration current() {
        return transition.current();
    }

    /** Whether the replica serves this epoch. */
    public boolean isActiveIn(int epoch) {
        return replica == ReplicaState.ACTIVE && replicaEpoch == epoch;
    }

    /** Whether the replica serves the newest epoch that this node knows. */
    public boolean isActive() {
        return isActiveIn(current().epoch());
    }

    /** Whether the replica is sealed and this node does not know the configuration that follows. */
    public boolean isUndecided() {
        return replica == ReplicaState.SEALED && replicaEpoch == current().epoch();
    }

    /** Whether the replica is sealed in the epoch from which a transition transfers its rows. */
    public boolean isSealedFor(ConfigurationTransition next) {
        return replica == ReplicaState.SEALED && next.previous() != null
                && replicaEpoch == next.previous().epoch();
    }

    /** The state after promising a reconfiguration ballot. */
    public SlotState promising(Ballot ballot) {
        return new SlotState(transition, replica, replicaEpoch, ballot, accepted);
    }

    /** The state after this node accepted a proposal for the next members: sealed (protocol.md C6). */
    public SlotState accepting(Decree decree) {
        return new SlotState(transition, ReplicaState.SEALED, replicaEpoch, decree.ballot(), decree);
    }

    /**
     * The state after this node accepted a recovery decree (protocol.md V6). The replica is sealed if this node is one
     * of the decree's members. A recovery chooses an inactive replica only if no node holds rows. That replica counts
     * as sealed in the current epoch, and transfers any rows left by an earlier membership or a pre-copy.
     */
    public SlotState recovering(Decree decree, Member self) {
        if (!decree.members().contains(self)) {
            return new SlotState(transition, replica, replicaEpoch, decree.ballot(), decree);
        }
        int handedOver = replica == ReplicaState.INACTIVE ? current().epoch() : replicaEpoch;
        return new SlotState(transition, ReplicaState.SEALED, handedOver, decree.ballot(), decree);
    }

    /**
     * The state after this node learned a newer transition (protocol.md C6, C8). A replica of the transition's previous
     * epoch is sealed. A replica of an older epoch becomes inactive: its rows are not needed, because a majority of
     * every epoch in between was active.
     */
    public SlotState learning(ConfigurationTransition newer) {
        boolean handsOver = replica != ReplicaState.INACTIVE && newer.previous() != null
                && newer.previous().epoch() == replicaEpoch;
        return new SlotState(newer, handsOver ? ReplicaState.SEALED : ReplicaState.INACTIVE, replicaEpoch, null, null);
    }

    /** The state after the rows of the current epoch are complete (protocol.md T7). */
    public SlotState activated() {
        return new SlotState(transition, ReplicaState.ACTIVE, current().epoch(), null, null);
    }

    /** The state after no member needs the sealed rows any more (protocol.md T10). */
    public SlotState retired() {
        return new SlotState(transition, ReplicaState.INACTIVE, replicaEpoch, null, null);
    }
}
