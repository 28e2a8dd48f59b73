package io.kadmos.dht.membership.bootstrap;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.peer.LocalNode;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.FeatureSet;
import io.kadmos.dht.record.Member;

/** The bootstrap coordinator's view of the initial members: which have reported blank, with which disk. Pure. */
final class BootstrapRound {

    private final LocalNode self;
    private final BootstrapPlan plan;
    /** The blank members by node id; never more than there are initial members. */
    private final Map<Id, Member> blank = new TreeMap<>();
    /** The features that each blank member supports. */
    private final Map<Id, FeatureSet> supported = new TreeMap<>();

    BootstrapRound(LocalNode self, BootstrapPlan plan, FeatureSet supportedHere) {
        this.self = self;
        this.plan = plan;
        blank.put(self.id(), self.asMember());
        supported.put(self.id(), supportedHere);
    }

    /** Records that an initial member reported blank and has the same settings. Its newest disk counts. */
    void blank(Id node, DiskId disk, FeatureSet features) {
        if (names().stream().anyMatch(name -> self.idOf(name).equals(node))) {
            blank.put(node, new Member(node, disk));
            supported.put(node, features);
        }
    }

    /** Records that a member disagrees, even if it reported blank before. */
    void notBlank(Id node) {
        blank.remove(node);
    }

    /** The names of the initial members that have not reported blank. */
    List<String> missing() {
        return names().stream().filter(name -> !blank.containsKey(self.idOf(name))).toList();
    }

    /** The bootstrap record, once all initial members have reported blank. */
    Optional<BootstrapRecord> bootstrapRecord() {
        return missing().isEmpty()
                ? Optional.of(new BootstrapRecord(List.copyOf(blank.values()), plan.replicationFactor(), plan.slots(),
                        supportedByAll()))
                : Optional.empty();
    }

    private FeatureSet supportedByAll() {
        return supported.values().stream().reduce(FeatureSet.ALL, FeatureSet::intersection);
    }

    private List<String> names() {
        return plan.initialMembers();
    }
}
