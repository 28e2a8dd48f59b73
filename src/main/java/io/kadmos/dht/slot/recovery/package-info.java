/**
 * Recovery from quorum loss: an operator restarts slots that have permanently lost a quorum of their disks
 * (protocol.md §8). {@code Recovery} runs the steps, {@code RecoveryPlan} chooses the members, and
 * {@code RecoveryDecision} has the remaining nodes agree on them. Event loop only.
 */
@NullMarked
package io.kadmos.dht.slot.recovery;

import org.jspecify.annotations.NullMarked;
