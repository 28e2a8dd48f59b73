package io.kadmos.dht.register.backup;

import java.util.Map;

import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;

/**
 * The snapshot of one node, as the gateway knows it.
 *
 * @param member a member with the node's ID, to which requests are sent
 * @param epochs the slots that the node served when it took the snapshot
 */
record NodeSnapshot(Member member, long number, Map<Slot, Integer> epochs) {

    /** Whether the snapshot counts for a slot in this configuration (protocol.md K2). */
    boolean covers(Slot slot, Configuration configuration) {
        Integer epoch = epochs.get(slot);
        return epoch != null && epoch == configuration.epoch();
    }
}
