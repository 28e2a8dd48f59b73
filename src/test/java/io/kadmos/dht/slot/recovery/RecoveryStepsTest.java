package io.kadmos.dht.slot.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.IdleMembership;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.AcceptReconfiguration;
import io.kadmos.dht.message.Request.AnnounceTransitions;
import io.kadmos.dht.message.Request.ForceRemoveDisks;
import io.kadmos.dht.message.Request.PrepareReconfiguration;
import io.kadmos.dht.message.Request.SurveySlots;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.SlotSurvey;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.RecoveryOrder;
import io.kadmos.dht.record.RecoveryOrder.Intent;
import io.kadmos.dht.record.RecoveryOutcome;
import io.kadmos.dht.record.RecoveryOutcome.Refused;
import io.kadmos.dht.record.RecoveryOutcome.Report;
import io.kadmos.dht.record.ReplicaState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.slot.PlayedCluster;

/** Tests a recovery in which two of a slot's three members are lost, and no survivor reports having rows. */
class RecoveryStepsTest {

    private static final Member LOST = new Member(new Id(1, 0, 0), new DiskId(1, 0));
    private static final Member ALSO_LOST = new Member(new Id(2, 0, 0), new DiskId(2, 0));
    private static final RecoveryOrder ORDER = new RecoveryOrder(Set.of(LOST, ALSO_LOST), Intent.ACT);

    private final PlayedCluster cluster = new PlayedCluster();
    private final Slot slot = cluster.place(1, List.of(cluster.self, LOST, ALSO_LOST)).getFirst();
    private final Recovery recovery = new Recovery(cluster.context, cluster.membership);
    private final List<RecoveryOutcome> outcomes = new ArrayList<>();

    @BeforeEach
    void allNodesConsent() {
        SlotSurvey survey = new SlotSurvey(slot, cluster.state(slot).transition(), ReplicaState.INACTIVE, 1);
        cluster.reply(SurveySlots.class, _ -> new Response.Surveyed(List.of(survey)));
        cluster.reply(ForceRemoveDisks.class, _ -> new Response.DisksForceRemoved());
    }

    @Test
    void surveysForceRemovesDecidesAndAnnouncesInOrder() {
        recover(ORDER);
        assertThat(outcomes).singleElement().isInstanceOf(Report.class);
        assertThat(cluster.asked(cluster.second, Request.class)).hasExactlyElementsOfTypes(SurveySlots.class,
                ForceRemoveDisks.class, PrepareReconfiguration.class, AcceptReconfiguration.class,
                AnnounceTransitions.class);
        assertThat(cluster.asked(cluster.second, AnnounceTransitions.class).getFirst().transitions())
                .containsExactly(new SlotTransition(slot, cluster.state(slot).transition()));
    }

    @Test
    void aMissingDiskThatTheOrderDoesNotNameStopsItBeforeAnyIsForceRemoved() {
        recover(new RecoveryOrder(Set.of(LOST), Intent.ACT));
        assertThat(refusal()).contains("not listed as lost", ALSO_LOST.disk().hex());
        assertThat(cluster.asked(cluster.second, ForceRemoveDisks.class)).isEmpty();
    }

    @Test
    void aNodeThatDoesNotRespondStopsItAndIsNamed() {
        cluster.silence(cluster.third);
        recover(ORDER);
        assertThat(refusal()).contains("third", cluster.third.disk().hex(), "does not respond");
    }

    @Test
    void aNodeThatRefusesTheSurveyStopsIt() {
        cluster.refuse(SurveySlots.class);
        recover(ORDER);
        assertThat(refusal()).contains("did not report its slots");
    }

    @Test
    void aSecondOrderIsRefusedWhileTheFirstIsInProgress() {
        recovery.run(ORDER, _ -> {});
        recover(ORDER);
        assertThat(refusal()).contains("another recovery is in progress");
    }

    @Test
    void aNodeWithoutAClusterRefuses() {
        new Recovery(cluster.context, IdleMembership.membership()).run(ORDER, outcomes::add);
        assertThat(refusal()).contains("does not belong to a cluster");
    }

    private void recover(RecoveryOrder order) {
        recovery.run(order, outcomes::add);
        cluster.pass(Recovery.CALL_TIMEOUT.plus(PlayedCluster.MOMENT));
    }

    private String refusal() {
        assertThat(outcomes).singleElement().isInstanceOf(Refused.class);
        return ((Refused) outcomes.getFirst()).reason();
    }
}
