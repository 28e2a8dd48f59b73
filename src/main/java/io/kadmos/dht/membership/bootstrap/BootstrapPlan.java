package io.kadmos.dht.membership.bootstrap;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.text.Counts;

/**
 * The settings with which a new cluster is bootstrapped. They must be the same on every initial member
 * (protocol.md F1). A value out of range causes an {@link IllegalArgumentException}.
 *
 * @param initialMembers the names of the initial members, sorted and distinct; empty on a node that only joins
 * @param replicationFactor the target number of members per slot
 * @param hasSeeds whether this node has seeds, which a sole initial member asks before it bootstraps (protocol.md F7)
 */
public record BootstrapPlan(List<String> initialMembers, int replicationFactor, SlotSpace slots, boolean hasSeeds) {

    /** A plan in which a sole initial member bootstraps immediately. */
    public BootstrapPlan(List<String> initialMembers, int replicationFactor, SlotSpace slots) {
        this(initialMembers, replicationFactor, slots, false);
    }

    /** Sorts the names, removes duplicates and checks all limits. */
    public BootstrapPlan {
        initialMembers = initialMembers.stream().distinct().sorted().toList();
        Objects.requireNonNull(slots);
        if (initialMembers.size() > BootstrapRecord.MAX_MEMBERS) {
            throw new IllegalArgumentException("too many initial members: " + initialMembers.size());
        }
        if (replicationFactor < 1 || replicationFactor > Configuration.MAX_MEMBERS) {
            throw new IllegalArgumentException("replication factor out of range: " + replicationFactor);
        }
    }

    /** Whether this node must ask its seeds for an existing cluster, because no other initial member can report one. */
    public boolean asksSeedsFirst() {
        return hasSeeds && initialMembers.size() == 1;
    }

    /**
     * How this plan differs from the cluster's bootstrap record, one sentence per setting. The record takes precedence,
     * so an operator who changed a setting must be warned that the change has no effect.
     */
    public List<String> differences(BootstrapRecord bootstrapped, String clusterName) {
        List<String> differences = new ArrayList<>();
        if (replicationFactor != bootstrapped.replicationFactor()) {
            differences.add("replication.factor=" + replicationFactor + " is ignored: this cluster was formed with "
                    + bootstrapped.replicationFactor());
        }
        Set<Id> recorded = bootstrapped.members().stream().map(Member::node).collect(Collectors.toSet());
        List<String> unrecorded = initialMembers.stream()
                .filter(name -> !recorded.contains(Id.ofNode(clusterName, name))).toList();
        if (!initialMembers.isEmpty() && (!unrecorded.isEmpty() || initialMembers.size() != recorded.size())) {
            differences.add("cluster.initial-members=" + String.join(",", initialMembers) + " is ignored: this cluster"
                    + " was formed by " + Counts.of(recorded.size(), "node") + ", "
                    + (unrecorded.isEmpty() ? "more than these" : "not by " + String.join(",", unrecorded)));
        }
        return differences;
    }
}
