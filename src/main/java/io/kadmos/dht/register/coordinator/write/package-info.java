/**
 * The proposer of CASPaxos. {@code ProposalRun} runs rounds until one succeeds, {@code Proposal} counts the responses
 * of one round, and a {@code RegisterOperation}, usually a {@code Write}, decides what the round proposes. {@code
 * Shortcuts} decides where a round may depart from that to save time. The table "Shortcuts of a write" in {@code
 * docs/internals/architecture.md} lists all shortcuts with their classes. Event loop only.
 */
@NullMarked
package io.kadmos.dht.register.coordinator.write;

import org.jspecify.annotations.NullMarked;
