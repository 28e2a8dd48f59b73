package io.kadmos.dht.slot.reconfiguration;

import java.time.Duration;
import java.util.List;
import java.util.Set;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.Member;

/**
 * Another node's view of the cluster; see {@link io.kadmos.dht.message.Response.View}.
 *
 * @param serving never iterated in an order that matters
 * @param received the uptime at which the report arrived
 */
record PeerReport(long placement, boolean isFull, Set<Member> serving, List<Id> unreachable, Duration received) {

    /** Whether none of these members serves in the reporter's view. */
    boolean hasLostAll(List<Member> members) {
        return members.stream().noneMatch(serving::contains);
    }
}
