package io.kadmos.dht.slot.reconfiguration;

import static io.kadmos.dht.slot.PlayedCluster.OUTSIDER;
import static io.kadmos.dht.slot.PlayedCluster.REPLACE_AFTER;
import static io.kadmos.dht.slot.PlayedCluster.TICK;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.slot.PlayedCluster;
import io.kadmos.dht.slot.reconfiguration.NextMembers.Condition;

class NodeConditionsTest {

    private final PlayedCluster cluster = new PlayedCluster();
    private final NodeConditions conditions = new NodeConditions(cluster.context, cluster.membership, _ -> false);

    @Test
    void aMemberThatWasNeverMetIsLostOnlyAfterReplaceAfter() {
        cluster.place(1, List.of(cluster.self, OUTSIDER));
        assertThat(watch(REPLACE_AFTER)).containsEntry(OUTSIDER, Condition.SUSPECT);
        assertThat(watch(TICK)).containsEntry(OUTSIDER, Condition.LOST);
    }

    @Test
    void anotherDiskOfANodeIsLostAtOnceIfThatNodeResponds() {
        Member former = new Member(cluster.second.node(), new DiskId(9, 9));
        cluster.place(1, List.of(cluster.self, former));
        assertThat(conditions.check()).containsEntry(former, Condition.LOST);
        cluster.village.crash(cluster.second);
        assertThat(watch(ofSeconds(10))).containsEntry(former, Condition.SUSPECT);
    }

    @Test
    void anOutageCountsFromTwoTicksOfSilenceEvenIfTheNodeIsNotSuspectYet() {
        cluster.village.crash(cluster.second);
        assertThat(watch(REPLACE_AFTER)).containsEntry(cluster.second, Condition.SUSPECT);
        assertThat(watch(TICK.multipliedBy(2))).containsEntry(cluster.second, Condition.LOST);
    }

    @Test
    void aLostNodeIsReadyAgainWhenItHasServedForAWhile() {
        cluster.village.crash(cluster.second);
        watch(REPLACE_AFTER.multipliedBy(2));
        cluster.village.start(cluster.second);
        cluster.pass(TICK);
        cluster.village.enter(cluster.second, NodeState.ACTIVE);
        assertThat(watch(TICK)).containsEntry(cluster.second, Condition.LOST);
        assertThat(watch(REPLACE_AFTER)).containsEntry(cluster.second, Condition.READY);
    }

    /** Checks the node conditions at every tick, and returns the last result. */
    private Map<Member, Condition> watch(Duration time) {
        Map<Member, Condition> seen = Map.of();
        for (long left = time.dividedBy(TICK); left > 0; left--) {
            cluster.pass(TICK);
            seen = conditions.check();
        }
        return seen;
    }
}
