/**
 * Reconfiguration: when a slot gets other members, and how its current members agree on them (protocol.md §5).
 * {@code Rebalancing} starts it, {@code NextMembers} chooses the members, and {@code ReconfigurationRun} runs Paxos
 * between {@code ReconfigurationProposal} and {@code ReconfigurationAcceptor}. Event loop only.
 */
@NullMarked
package io.kadmos.dht.slot.reconfiguration;

import org.jspecify.annotations.NullMarked;
