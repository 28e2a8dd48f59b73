package io.kadmos.dht.message;

import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Decree;
import io.kadmos.dht.record.Slot;

/**
 * A member's vote on the reconfiguration of one slot, in either phase (protocol.md C4). The state that a verdict
 * reports is durable before the verdict is sent (protocol.md C5).
 */
public sealed interface ReconfigurationVerdict {

    /** The slot that the verdict is for. */
    Slot slot();

    /** The HLC timestamp that the proposer would adopt from this verdict; 0 if there is none. */
    default long reading() {
        return 0;
    }

    /**
     * The member promises the ballot, or accepts the decree.
     *
     * @param accepted with a promise, the decree that the member accepted before, or null; null with an acceptance
     */
    record Granted(Slot slot, @Nullable Decree accepted) implements ReconfigurationVerdict {}

    /** The member promised a higher ballot. */
    record Preempted(Slot slot, Ballot promised) implements ReconfigurationVerdict {

        @Override
        public long reading() {
            return promised.hlc();
        }
    }

    /** The member knows that the slot is in a later epoch. */
    record Moved(Slot slot, ConfigurationTransition newer) implements ReconfigurationVerdict {}

    /** The member has no vote in that epoch (protocol.md C7), and knows no later epoch. */
    record NoVote(Slot slot) implements ReconfigurationVerdict {}
}
