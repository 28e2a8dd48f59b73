package io.kadmos.dht.membership;

import java.util.List;
import java.util.Optional;

import io.kadmos.dht.membership.clock.Skew;

/**
 * The state of membership at one moment, for readiness and operators. An immutable value, safe on any thread.
 *
 * @param isFormed whether this node knows the formation of its cluster
 * @param missing the names of the initial members that forming waits for; none once it is formed
 * @param disagreement which node does not take part in forming, and why; empty once it is formed
 * @param nameTaken why other nodes refuse this one: another living node bears its name
 * @param encounter which node of another cluster with the same name, or which other process that claims to be this
 *     node, was met lately, and what to do about it
 * @param isOutOfReach whether this node's clock readings are too far ahead for most of the others
 * @param narrow the paths that lose long datagrams
 */
public record MembershipStatus(boolean isFormed, List<String> missing, Optional<String> disagreement,
        Optional<String> nameTaken, Optional<String> encounter, Skew skew, boolean isOutOfReach,
        NarrowPaths narrow) {

    /** Copies the names. */
    public MembershipStatus {
        missing = List.copyOf(missing);
    }
}
