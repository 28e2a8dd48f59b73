package io.kadmos.dht.membership;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.bootstrap.BootstrapPlan;
import io.kadmos.dht.membership.peer.LocalNode;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Member;

/** The nodes to find: those in the bootstrap record, or the configured initial members until it is known. */
record InitialMembers(LocalNode self, BootstrapPlan plan, Supplier<Optional<BootstrapRecord>> bootstrapRecord)
        implements
            Join.Wanted {

    @Override
    public List<Id> nodes() {
        Stream<Id> members = bootstrapRecord.get().map(known -> known.members().stream().map(Member::node))
                .orElseGet(() -> plan.initialMembers().stream().map(self::idOf));
        return members.filter(node -> !node.equals(self.id())).toList();
    }

    @Override
    public boolean isUrgent() {
        return bootstrapRecord.get().isEmpty();
    }

    @Override
    public boolean needsSeeds() {
        return isUrgent() && plan.asksSeedsFirst() && plan.initialMembers().contains(self.nodeName());
    }
}
