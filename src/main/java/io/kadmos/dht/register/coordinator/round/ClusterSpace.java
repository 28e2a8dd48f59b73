package io.kadmos.dht.register.coordinator.round;

import io.kadmos.dht.id.Id;

/** What a node knows about the disk space of the live nodes, including itself (protocol.md S2). Event loop only. */
public interface ClusterSpace {

    /** Whether another node's latest report says that its disk is full. */
    default boolean isFull(Id node) {
        return false;
    }

    /** Like {@link #isFull}, also for this node. */
    default boolean isAboveWatermark(Id node) {
        return false;
    }

    /** Whether a node, which may be this one, is so near its reserve that it rejects some records. */
    default boolean isAtReserve(Id node) {
        return false;
    }

    /** Whether a node, which may be this one, lacks the space to begin the next epoch of some slot. */
    default boolean hasSlotsWaitingForSpace(Id node) {
        return false;
    }

    /** Whether the disk of any node, including this one, is full. */
    default boolean isAnyFull() {
        return false;
    }

    /** Whether some node needs the space of its garbage now. */
    default boolean isShort() {
        return false;
    }

    /** Whether a write should wait for space, because no disk is known to be full of live data. */
    default boolean isBeingFreed() {
        return false;
    }
}
