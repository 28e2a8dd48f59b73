package io.kadmos.dht.slot.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.SlotSurvey;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.RecoveryOutcome.Loss;
import io.kadmos.dht.record.ReplicaState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.slot.transfer.StateTransferTrial;

/** Tests recovery plans for a slot that moves from a, b and c to c, d and e. */
final class RecoveryPlanTest {

    private static final Member A = member("a");
    private static final Member B = member("b");
    private static final Member C = member("c");
    private static final Member D = member("d");
    private static final Member E = member("e");
    private static final Slot SLOT = new Slot(3);
    private static final ConfigurationTransition MOVING = new ConfigurationTransition(
            new Configuration(4, List.of(A, B, C)),
            new Configuration(5, List.of(C, D, E)));

    private final RecoveryPlan plan = new RecoveryPlan(new SlotSpace(4));

    @Test
    void aSlotIsLostWithAMajorityOfItsTransferSources() {
        says(C, ReplicaState.SEALED, 4);
        says(D, ReplicaState.INACTIVE, 0);
        says(E, ReplicaState.INACTIVE, 0);
        assertThat(plan.losses(Set.of(A, B))).extracting(Loss::survivors).containsExactly(List.of(C));
    }

    @Test
    void aSlotIsNotLostOnceOneOfTheNextMembersHasTakenItOver() {
        says(C, ReplicaState.SEALED, 4);
        says(D, ReplicaState.ACTIVE, 5);
        assertThat(plan.losses(Set.of(A, B))).isEmpty();
    }

    @Test
    void aSlotIsNotLostWhileAQuorumCanHandItOver() {
        says(B, ReplicaState.SEALED, 4);
        says(C, ReplicaState.SEALED, 4);
        assertThat(plan.losses(Set.of(A))).isEmpty();
    }

    @Test
    void aTransferSourceCountsAsMissingUntilTheTransferEnds() {
        says(C, ReplicaState.SEALED, 4);
        says(D, ReplicaState.INACTIVE, 0);
        assertThat(plan.missing()).containsExactlyInAnyOrder(A, B, E);
        says(D, ReplicaState.ACTIVE, 5);
        assertThat(plan.missing()).containsExactly(E);
    }

    @Test
    void aSlotThatLostMostOfItsMembersContinuesWithTheLatestRows() {
        says(B, ReplicaState.SEALED, 4);
        says(D, ReplicaState.ACTIVE, 5);
        assertThat(plan.losses(Set.of(C, E))).extracting(Loss::survivors).containsExactly(List.of(D));
    }

    @Test
    void allSurvivorsHandTheirRowsOver() {
        says(A, ReplicaState.SEALED, 4);
        says(B, ReplicaState.SEALED, 4);
        Loss loss = plan.losses(Set.of(C, D, E)).getFirst();
        assertThat(plan.transition(loss, List.of(A, B)).transition().previous())
                .isEqualTo(new Configuration(4, List.of(A, B)));
    }

    @Test
    void aSlotOfWhichNobodyHasRowsContinuesWithOneLiveNode() {
        says(C, ReplicaState.INACTIVE, 0);
        says(D, ReplicaState.INACTIVE, 0);
        Loss loss = plan.losses(Set.of(A, B)).getFirst();
        assertThat(loss.survivors()).isEmpty();
        assertThat(plan.successors(loss)).hasSize(1).isSubsetOf(C, D);
    }

    /** If only one survivor and previously lost disks accepted a record, only that survivor can hand it over. */
    @Test
    void afterARecoveryASlotIsLostWithAnyTransferSource() {
        Configuration survivors = new Configuration(4, List.of(A, B, C));
        ConfigurationTransition recovered = new ConfigurationTransition(survivors,
                new Configuration(4 + RecoveryPlan.LEAP, survivors.members()));
        says(A, recovered, ReplicaState.SEALED, 4);
        says(B, recovered, ReplicaState.SEALED, 4);
        assertThat(plan.losses(Set.of(C))).extracting(Loss::survivors).hasSize(1);
        assertThat(plan.losses(Set.of())).isEmpty();
    }

    @Test
    void theNewestConfigurationThatAnyLiveNodeKnowsCounts() {
        says(A, new ConfigurationTransition(null, new Configuration(4, List.of(A, B, C))), ReplicaState.ACTIVE, 4);
        says(C, ReplicaState.SEALED, 4);
        assertThat(plan.missing()).containsExactlyInAnyOrder(B, D, E);
        assertThat(plan.losses(Set.of(D, E))).extracting(loss -> loss.configuration().epoch()).containsExactly(5);
    }

    @Test
    void ofANodeThatLostTwoDisksBothAreMissing() {
        Member otherDisk = new Member(A.node(), new DiskId(2, 2));
        says(B, new ConfigurationTransition(new Configuration(4, List.of(A, B)),
                new Configuration(5, List.of(otherDisk, B))),
                ReplicaState.SEALED, 4);
        assertThat(plan.missing()).containsExactlyInAnyOrder(A, otherDisk);
    }

    @Test
    void aStateTransferIsTriedWithAllWhoHoldRowsOfEitherEpoch() {
        says(A, ReplicaState.SEALED, 3);
        says(B, ReplicaState.SEALED, 4);
        says(C, ReplicaState.ACTIVE, 5);
        says(E, ReplicaState.INACTIVE, 5);
        StateTransferTrial trial = plan.trials().getFirst();
        assertThat(trial.target()).isEqualTo(new SlotTransition(SLOT, MOVING));
        assertThat(trial.receiver()).isEqualTo(E);
        assertThat(trial.holders()).containsExactlyInAnyOrder(B, C);
    }

    @Test
    void nothingIsTriedWithoutALiveHolderAndALiveReceiver() {
        says(D, ReplicaState.INACTIVE, 0);
        assertThat(plan.trials()).isEmpty();
        says(D, ReplicaState.ACTIVE, 5);
        assertThat(plan.trials()).isEmpty();
    }

    @Test
    void aSlotWithoutALiveMajorityNeedsEachOfItsMissingMembersAndNoOtherDisk() {
        says(C, ReplicaState.ACTIVE, 5);
        assertThat(plan.needing(Set.of(D))).extracting(Loss::slot).containsExactly(SLOT);
        assertThat(plan.needing(Set.of(A))).isEmpty();
        says(E, ReplicaState.ACTIVE, 5);
        assertThat(plan.needing(Set.of(D))).isEmpty();
    }

    @Test
    void aSlotNeedsAFormerMemberWhileTooFewOthersCanHandItOver() {
        says(C, ReplicaState.SEALED, 4);
        says(D, ReplicaState.INACTIVE, 0);
        assertThat(plan.needing(Set.of(A))).extracting(Loss::slot).containsExactly(SLOT);
        says(B, ReplicaState.SEALED, 4);
        assertThat(plan.needing(Set.of(A))).isEmpty();
    }

    private void says(Member member, ReplicaState replica, int epoch) {
        says(member, MOVING, replica, epoch);
    }

    private void says(Member member, ConfigurationTransition newest, ReplicaState replica, int epoch) {
        plan.surveyed(member, List.of(new SlotSurvey(SLOT, newest, replica, epoch)));
    }

    private static Member member(String name) {
        return new Member(Id.ofNode("test", name), new DiskId(1, name.charAt(0)));
    }
}
