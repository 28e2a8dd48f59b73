package io.kadmos.dht.status;

/**
 * The progress of a node's drain.
 *
 * @param total the number of slots that the node held when the drain started
 * @param moved how many of those slots the node no longer holds
 * @param endangered how many slots would lose their majority if this node and all other draining nodes stopped now
 * @param underReplicated how many slots are handed over but not yet complete on all their new members
 * @param awaited how many members have yet to release the node, once it holds no slot (protocol.md T12)
 * @param readBack the result of verifying the rows on the new members before deleting them (protocol.md T11)
 * @param detail a message for the operator
 */
public record DrainStatus(State state, int total, int moved, int endangered, int underReplicated, int awaited,
        ReadBack readBack, String detail) {

    /**
     * Counts the values that the node held when it handed over their slots.
     *
     * @param confirmed how many were found on the new members
     * @param missing how many were not found, and stay on this node's disk: writes that were never acknowledged, or
     *     values that were deleted in the meantime
     */
    public record ReadBack(long confirmed, long missing) {}

    /** The stages of a drain. */
    public enum State {
        /** No drain was requested. */
        IDLE,
        /** The node is handing its slots over. */
        DRAINING,
        /** The node holds no more slots and can be stopped without data loss. */
        DRAINED,
        /** No slot has moved for a while; the detail says why. The drain continues as soon as it can. */
        FAILED
    }
}
