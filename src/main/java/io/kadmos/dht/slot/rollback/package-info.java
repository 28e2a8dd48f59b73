/**
 * Detects that this node's disk was rolled back to an earlier state (protocol.md §7). {@code RollbackDetector} compares
 * write counts with other members, and {@code SoleReplicaCheck} covers slots that have no other member. Event loop
 * only.
 */
@NullMarked
package io.kadmos.dht.slot.rollback;

import org.jspecify.annotations.NullMarked;
