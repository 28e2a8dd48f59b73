package io.kadmos.dht.membership;

import java.util.List;
import java.util.Optional;

import io.kadmos.dht.membership.clock.Skew;

/**
 * A snapshot of the membership state, for readiness and operators. Immutable and thread-safe.
 *
 * @param isBootstrapped whether this node has the bootstrap record of its cluster
 * @param missing the names of the initial members that the bootstrap waits for; empty after the bootstrap
 * @param disagreement which node rejects the bootstrap and why, or which seeds it waits for; empty after the bootstrap
 * @param nameTaken why other nodes reject this node: another live node has its name
 * @param encounter a recent conflict with another cluster of the same name or with a process that claims to be this
 *     node, and what to do about it
 * @param isOutOfReach whether this node's HLC timestamps are too far ahead for most other nodes
 * @param narrow the paths that drop large datagrams
 */
public record MembershipStatus(boolean isBootstrapped, List<String> missing, Optional<String> disagreement,
        Optional<String> nameTaken, Optional<String> encounter, Skew skew, boolean isOutOfReach,
        NarrowPaths narrow) {

    /** Copies the names. */
    public MembershipStatus {
        missing = List.copyOf(missing);
    }
}
