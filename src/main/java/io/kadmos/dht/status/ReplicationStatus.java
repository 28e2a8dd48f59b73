package io.kadmos.dht.status;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a replication check (protocol.md R35); the JSON of {@code GET /cluster/replication}.
 *
 * @param id continues the check, through any node
 * @param replicated whether every write that was acknowledged before the check began, or a later one, is durable on as
 *     many replicas as the replication factor requires
 * @param unconfirmedSlots the slots that have too few members, or a member that has not confirmed its copy
 * @param waitingFor the sorted names of the nodes that have not confirmed all their slots
 * @param firstUnconfirmed the first slot that a responding node has not confirmed; null if there is none
 */
public record ReplicationStatus(String id, boolean replicated, int unconfirmedSlots, List<String> waitingFor,
        @Nullable Copy firstUnconfirmed) {

    /** One node's copy of a slot. */
    public record Copy(String node, int slot) {}
}
