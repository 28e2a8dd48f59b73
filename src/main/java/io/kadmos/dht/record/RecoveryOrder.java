package io.kadmos.dht.record;

import java.util.Set;

/**
 * What an operator orders about disks that are lost for good (protocol.md §8).
 *
 * @param lost the members whose disks are lost; a {@link Intent#PREVIEW} without any means all missing members
 * @param intent whether to act, or only to report
 */
public record RecoveryOrder(Set<Member> lost, Intent intent) {

    /** What the operator wants. */
    public enum Intent {
        /** To learn what a recovery would do. */
        PREVIEW,
        /** To learn which slots stand in the way of {@link #GIVE_UP}. */
        PREVIEW_GIVE_UP,
        /** To have every node that is left give up these disks, if each of their slots has a majority that answers. */
        GIVE_UP,
        /** To give up these disks, and to begin the slots anew that lose their majority by that. */
        ACT
    }

    /** Copies the set. */
    public RecoveryOrder {
        lost = Set.copyOf(lost);
    }
}
