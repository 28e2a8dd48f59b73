package io.kadmos.dht.record;

import java.util.Set;

/**
 * An operator's request concerning permanently lost disks (protocol.md §8).
 *
 * @param lost the members whose disks are lost; for a {@link Intent#PREVIEW}, an empty set means all missing members
 * @param intent whether to act, or only to report
 */
public record RecoveryOrder(Set<Member> lost, Intent intent) {

    /** The requested action. */
    public enum Intent {
        /** Report what a recovery would do. */
        PREVIEW,
        /** Report which slots would prevent {@link #FORCE_REMOVE}. */
        PREVIEW_FORCE_REMOVE,
        /** Force-remove these disks on every remaining node, provided that each of their slots has a live majority. */
        FORCE_REMOVE,
        /** Force-remove these disks, and recover the slots that lose their majority as a result. */
        ACT
    }

    /** Copies the set. */
    public RecoveryOrder {
        lost = Set.copyOf(lost);
    }
}
