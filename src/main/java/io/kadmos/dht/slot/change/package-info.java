/**
 * Reconfiguration: when a slot gets other members, and how its current members agree on them (protocol.md §5).
 * {@code Rebalancing} starts it, {@code NextMembers} chooses the members, and {@code ChangeRun} runs Paxos between
 * {@code ChangeProposal} and {@code ChangeAcceptor}. Event loop only.
 */
@NullMarked
package io.kadmos.dht.slot.change;

import org.jspecify.annotations.NullMarked;
