package io.kadmos.dht.register;

import java.util.List;

import io.kadmos.dht.id.Key;

/** Why an operation has no result (protocol.md R31). Immutable. */
public sealed interface FailureCause
        permits NotApplied.Reason, FailureCause.NoMajority, FailureCause.AboveWatermark, FailureCause.FullDisks,
        FailureCause.CorruptKey {

    /** Whether a write was refused because it would grow a disk that is above its high watermark. */
    default boolean isStorageFull() {
        return this == NotApplied.Reason.STORAGE_FULL || this instanceof AboveWatermark;
    }

    /**
     * Too many members of a slot have stopped responding to this node.
     *
     * @param silent the sorted names of their nodes
     */
    record NoMajority(List<String> silent) implements FailureCause {}

    /**
     * {@link NotApplied.Reason#STORAGE_FULL}, if this node knows which members are above their high watermark.
     *
     * @param full the sorted names of their nodes
     */
    record AboveWatermark(List<String> full) implements FailureCause {}

    /**
     * A quorum needs members that have no space for the record (protocol.md S1).
     *
     * @param full the sorted names of their nodes
     * @param silent the sorted names of the nodes that have stopped responding
     */
    record FullDisks(List<String> full, List<String> silent) implements FailureCause {}

    /**
     * The members that can read a key are no quorum (protocol.md R14).
     *
     * @param key may be an internal key that the operation needs
     * @param silent the sorted names of the nodes whose return could still complete a quorum; empty if only an operator
     *     can make the key readable
     * @param accessErrors the nodes that cannot open a file of the key, each with the file and the cause
     */
    record CorruptKey(Key key, List<String> silent, List<String> accessErrors) implements FailureCause {

        /** Every member can open its files. */
        public CorruptKey(Key key, List<String> silent) {
            this(key, silent, List.of());
        }
    }
}
