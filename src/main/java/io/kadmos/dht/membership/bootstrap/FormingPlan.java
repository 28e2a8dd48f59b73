package io.kadmos.dht.membership.bootstrap;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Formation;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.SlotSpace;

/**
 * The settings with which a cluster is formed, if it does not exist yet. Every initial member has the same
 * (protocol.md F1). A value out of bounds is an {@link IllegalArgumentException}.
 *
 * @param initialMembers the names of the initial members, ascending, each once; none on a node that only joins
 * @param replicationFactor how many members a slot is to have
 */
public record FormingPlan(List<String> initialMembers, int replicationFactor, SlotSpace slots) {

    /** Sorts the names, drops repeated ones, and checks every bound. */
    public FormingPlan {
        initialMembers = initialMembers.stream().distinct().sorted().toList();
        Objects.requireNonNull(slots);
        if (initialMembers.size() > Formation.MAX_MEMBERS) {
            throw new IllegalArgumentException(initialMembers.size() + " initial members");
        }
        if (replicationFactor < 1 || replicationFactor > Configuration.MAX_MEMBERS) {
            throw new IllegalArgumentException("replication factor " + replicationFactor);
        }
    }

    /**
     * How this plan differs from the formation of the cluster that the node belongs to, one sentence a setting. The
     * formation is in force, so an operator who changed a setting has to be told that it does nothing.
     */
    public List<String> differences(Formation formed, String clusterName) {
        List<String> differences = new ArrayList<>();
        if (replicationFactor != formed.replicationFactor()) {
            differences.add("replication.factor=" + replicationFactor + " is ignored: this cluster was formed with "
                    + formed.replicationFactor());
        }
        Set<Id> formedBy = formed.members().stream().map(Member::node).collect(Collectors.toSet());
        List<String> strangers = initialMembers.stream()
                .filter(name -> !formedBy.contains(Id.ofNode(clusterName, name))).toList();
        if (!initialMembers.isEmpty() && (!strangers.isEmpty() || initialMembers.size() != formedBy.size())) {
            differences.add("cluster.initial-members=" + String.join(",", initialMembers) + " is ignored: this cluster"
                    + " was formed by " + formedBy.size() + (formedBy.size() == 1 ? " node, " : " nodes, ")
                    + (strangers.isEmpty() ? "more than these" : "not by " + String.join(",", strangers)));
        }
        return differences;
    }
}
