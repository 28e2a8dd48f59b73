/**
 * The gateway side of the registers (protocol.md R1, R6 to R13, R17). {@code RegisterClient} is the entry point,
 * {@code ProposalRun} is the CASPaxos proposer, {@code ReadRun} performs quorum reads, and {@code RangeClient} lists
 * keys. Event loop only.
 */
@NullMarked
package io.kadmos.dht.register.coordinator;

import org.jspecify.annotations.NullMarked;
