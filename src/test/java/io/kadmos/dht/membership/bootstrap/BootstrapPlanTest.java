package io.kadmos.dht.membership.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.SlotSpace;

final class BootstrapPlanTest {

    private static final String CLUSTER = "c";
    private static final BootstrapRecord BOOTSTRAPPED = new BootstrapRecord(Stream.of("alice", "bob", "carol")
            .map(name -> new Member(Id.ofNode(CLUSTER, name), new DiskId(1, 2))).toList(), 3, SlotSpace.DEFAULT);

    @Test
    void reportsNoDifferenceForTheOriginalPlanOrAJoiner() {
        assertThat(plan(3, "carol", "alice", "bob").differences(BOOTSTRAPPED, CLUSTER)).isEmpty();
        assertThat(plan(3).differences(BOOTSTRAPPED, CLUSTER)).isEmpty();
    }

    @Test
    void namesTheIgnoredSetting() {
        assertThat(plan(5, "alice", "bob", "dave").differences(BOOTSTRAPPED, CLUSTER)).containsExactly(
                "replication.factor=5 is ignored: this cluster was formed with 3",
                "cluster.initial-members=alice,bob,dave is ignored: this cluster was formed by 3 nodes, not by dave");
        assertThat(plan(3, "alice").differences(BOOTSTRAPPED, CLUSTER)).containsExactly(
                "cluster.initial-members=alice is ignored: this cluster was formed by 3 nodes, more than these");
    }

    private static BootstrapPlan plan(int factor, String... members) {
        return new BootstrapPlan(List.of(members), factor, SlotSpace.DEFAULT);
    }
}
