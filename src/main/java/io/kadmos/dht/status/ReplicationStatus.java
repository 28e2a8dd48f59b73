package io.kadmos.dht.status;

import java.util.List;

/**
 * The progress of a replication check (protocol.md R35); the JSON of {@code GET /cluster/replication}.
 *
 * @param id continues the check, through any node
 * @param replicated whether every write that was acknowledged before the check began, or a later one, is durable on as
 *     many replicas as the replication factor requires
 * @param unconfirmedSlots the slots that have too few members, or a member that has not confirmed its copy
 * @param waitingFor the sorted names of the nodes that have not confirmed all their slots
 * @param olderNodes the sorted names of the nodes whose version cannot confirm a slot
 */
public record ReplicationStatus(String id, boolean replicated, int unconfirmedSlots, List<String> waitingFor,
        List<String> olderNodes) {}
