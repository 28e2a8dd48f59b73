package io.kadmos.dht.slot.reconfiguration;

import static io.kadmos.dht.slot.PlayedCluster.MOMENT;
import static io.kadmos.dht.slot.PlayedCluster.OUTSIDER;
import static io.kadmos.dht.slot.PlayedCluster.SLOT;
import static io.kadmos.dht.slot.PlayedCluster.TICK;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.event.NodeEvent.ReconfigurationReason;
import io.kadmos.dht.message.Request.AnnounceTransitions;
import io.kadmos.dht.message.Request.PrepareReconfiguration;
import io.kadmos.dht.record.Decree;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.slot.PlayedCluster;

class RebalancingTest {

    private static final int THREE_BATCHES = 3 * SlotReconfiguration.MAX_SLOTS;

    private final PlayedCluster cluster = new PlayedCluster();
    private final Set<Slot> toRenew = new HashSet<>();
    private final Set<Member> abandoned = new HashSet<>();
    private final OwnView view = new OwnView(cluster.context, cluster.membership, abandoned::contains);
    private final Rebalancing rebalancing = new Rebalancing(cluster.context, cluster.membership, toRenew::contains,
            view, new PeerViews(cluster.context, cluster.membership, view), _ -> Optional.empty());

    @Test
    void theNearestMemberProposesAtItsSecondTick() {
        toRenew.addAll(cluster.place(1, cluster.present));
        assertThat(untilProposed()).isBetween(ticks(2), ticks(3));
        assertThat(reasons()).containsExactly(ReconfigurationReason.TOMBSTONES);
    }

    @Test
    void reportsWhomItProposesUntilTheChangeHasEnded() {
        toRenew.addAll(cluster.place(1, cluster.present));
        assertThat(rebalancing.proposed()).isEmpty();
        cluster.delayResponses(TICK.dividedBy(4));
        rebalancing.start();
        cluster.untilAsked(cluster.self, PrepareReconfiguration.class);
        assertThat(rebalancing.proposed()).containsExactly(cluster.present);
        cluster.pass(TICK);
        assertThat(rebalancing.proposed()).isEmpty();
    }

    @Test
    void aMemberWaitsATickForEachNearerOne() {
        toRenew.addAll(cluster.place(1, cluster.present.reversed()));
        assertThat(untilProposed()).isBetween(ticks(4), ticks(5));
    }

    @Test
    void nobodyWaitsForTheTurnOfASuspect() {
        cluster.place(1, List.of(cluster.third, cluster.self, cluster.second));
        cluster.village.enter(cluster.joiner, NodeState.ACTIVE);
        cluster.village.crash(cluster.third);
        abandoned.add(cluster.third);
        cluster.pass(ofSeconds(10));
        assertThat(untilProposed()).isLessThan(ticks(3));
        assertThat(reasons()).containsExactly(ReconfigurationReason.LOSS);
    }

    @Test
    void theTurnsBeginAgainAfterAStateTransfer() {
        toRenew.addAll(cluster.place(1, cluster.present.reversed()));
        rebalancing.start();
        cluster.pass(ticks(2));
        cluster.move(SLOT, cluster.present.reversed());
        cluster.pass(ticks(3));
        cluster.activate(SLOT);
        assertThat(cluster.untilAsked(cluster.self, PrepareReconfiguration.class)).isGreaterThan(ticks(3));
    }

    @Test
    void aMemberLeavesWithoutThePromiseOfASilentOneThatStays() {
        cluster.place(1, List.of(cluster.self, cluster.second, cluster.third, OUTSIDER));
        cluster.village.enter(cluster.third, NodeState.DRAINING);
        untilProposed();
        assertThat(cluster.state(SLOT).current().members())
                .containsExactlyInAnyOrder(cluster.self, cluster.second, OUTSIDER);
        assertThat(reasons()).containsExactly(ReconfigurationReason.DRAIN);
    }

    @Test
    void aDrainStepThatOnlyAddsAMemberCountsAsDrain() {
        cluster.place(1, List.of(cluster.self));
        cluster.village.enter(cluster.self, NodeState.DRAINING);
        untilProposed();
        assertThat(cluster.state(SLOT).current().members()).hasSize(2).contains(cluster.self);
        assertThat(reasons()).containsExactly(ReconfigurationReason.DRAIN);
    }

    @Test
    void theBatchesOfALargeMoveGrowWhileTheirMembersBecomeActiveQuickly() {
        toRenew.addAll(cluster.place(THREE_BATCHES, cluster.present));
        untilProposed();
        assertThat(batchSizes()).containsExactly(16);

        cluster.pass(MOMENT.multipliedBy(3)); // its slots are listed first
        assertThat(batchSizes()).startsWith(16, 32);
    }

    @Test
    void aLargeMoveWithSlowMembersKeepsToOneSmallBatch() {
        toRenew.addAll(cluster.place(THREE_BATCHES, cluster.present));
        cluster.refuse(AnnounceTransitions.class);
        untilProposed();
        cluster.pass(ofSeconds(6));

        assertThat(batchSizes()).containsExactly(16, 16);
    }

    @Test
    void theThirdBatchOfADrainWaitsFiveSecondsForNextMembersThatDoNotBecomeActive() {
        cluster.place(THREE_BATCHES, cluster.present);
        cluster.village.enter(cluster.third, NodeState.DRAINING);
        cluster.refuse(AnnounceTransitions.class);
        untilProposed();
        cluster.pass(ofSeconds(4));
        assertThat(batches()).hasSize(2);
        cluster.pass(ofSeconds(2));
        assertThat(batches()).hasSize(3);
    }

    @Test
    void aWaitingBatchIsDroppedWhenItsReasonIsGone() {
        toRenew.addAll(cluster.place(THREE_BATCHES, cluster.present));
        cluster.refuse(AnnounceTransitions.class);
        untilProposed();
        toRenew.clear();
        cluster.pass(ofSeconds(6));

        assertThat(batches()).hasSize(1);
    }

    @Test
    void undecidedSlotsWaitForNoStateTransfer() {
        leaveUndecided();
        cluster.refuse(AnnounceTransitions.class);
        untilProposed();
        assertThat(cluster.context.table().which(SlotState::isUndecided)).isEmpty();
    }

    @Test
    void undecidedSlotsAreProposedOnceAndTwoBatchesAtATime() {
        leaveUndecided();
        cluster.delayResponses(ofMillis(300));
        untilProposed();
        assertThat(batches()).hasSize(2);
        cluster.pass(ticks(2));
        assertThat(batches()).flatMap(PrepareReconfiguration::slots).hasSize(THREE_BATCHES).doesNotHaveDuplicates();
    }

    @Test
    void aSilentMemberThatIsReplacedBecauseAnotherDrainsCountsAsDrain() {
        cluster.place(1, List.of(cluster.self, cluster.second, OUTSIDER));
        cluster.village.enter(cluster.second, NodeState.DRAINING);
        untilProposed();
        assertThat(reasons()).containsExactly(ReconfigurationReason.DRAIN);
    }

    private void leaveUndecided() {
        Decree decree = new Decree(Decree.ballot(1, 1), cluster.successors);
        cluster.place(THREE_BATCHES, cluster.present)
                .forEach(slot -> cluster.change(slot, state -> state.accepting(decree)));
    }

    /** Starts rebalancing, and returns the time until the first proposal. Then briefly waits for the responses. */
    private Duration untilProposed() {
        rebalancing.start();
        Duration waited = cluster.untilAsked(cluster.self, PrepareReconfiguration.class);
        cluster.pass(MOMENT);
        return waited;
    }

    private List<PrepareReconfiguration> batches() {
        return cluster.asked(cluster.self, PrepareReconfiguration.class);
    }

    private List<Integer> batchSizes() {
        return batches().stream().map(batch -> batch.slots().size()).toList();
    }

    private List<ReconfigurationReason> reasons() {
        return cluster.events.stream().map(event -> ((NodeEvent.Reconfigured) event).reason()).toList();
    }

    private static Duration ticks(int count) {
        return TICK.multipliedBy(count);
    }
}
