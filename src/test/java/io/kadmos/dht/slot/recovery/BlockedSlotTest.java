package io.kadmos.dht.slot.recovery;

import static io.kadmos.dht.slot.PlayedCluster.SLOT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request.ListStateTransfer;
import io.kadmos.dht.message.Request.SurveySlots;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.Response.StateTransferPage;
import io.kadmos.dht.message.SlotSurvey;
import io.kadmos.dht.record.ClosedTimestamp;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.RecoveryOrder;
import io.kadmos.dht.record.RecoveryOrder.Intent;
import io.kadmos.dht.record.RecoveryOutcome;
import io.kadmos.dht.record.RecoveryOutcome.Report;
import io.kadmos.dht.record.ReplicaState;
import io.kadmos.dht.slot.PlayedCluster;

/** Tests a recovery that finds a slot in the middle of gaining a new member, when no disk is lost. */
class BlockedSlotTest {

    private static final StateTransferPage CORRUPT = new StateTransferPage(false, List.of(), List.of(Key.of("k")),
            false,
            ClosedTimestamp.NONE);

    private final PlayedCluster cluster = new PlayedCluster();
    private final Map<Id, SlotSurvey> surveys = new HashMap<>();

    @BeforeEach
    void theSlotIsSealed() {
        cluster.place(1, cluster.present);
        cluster.move(SLOT, cluster.successors);
        cluster.present.forEach(member -> says(member, ReplicaState.SEALED, 1));
        says(cluster.joiner, ReplicaState.INACTIVE, 0);
        cluster.reply(SurveySlots.class,
                _ -> new Response.Surveyed(List.of(requireNonNull(surveys.get(cluster.askedLast())))));
    }

    @Test
    void itBeginsAgainIfCorruptionBlocksIt() {
        cluster.reply(ListStateTransfer.class, _ -> CORRUPT);
        assertThat(recoveredSlots()).isOne();
    }

    @Test
    void itIsLeftAloneIfOnlyAMemberThatMissedTheEpochBeforeHasToWait() {
        says(cluster.second, ReplicaState.INACTIVE, 0);
        cluster.reply(ListStateTransfer.class,
                _ -> new StateTransferPage(false, List.of(), List.of(), false, ClosedTimestamp.NONE));
        assertThat(recoveredSlots()).isZero();
    }

    @Test
    void itIsLeftAloneIfAMemberHasTakenItOverSinceTheSurvey() {
        cluster.reply(ListStateTransfer.class, _ -> {
            says(cluster.joiner, ReplicaState.ACTIVE, 2);
            return CORRUPT;
        });
        assertThat(recoveredSlots()).isZero();
    }

    private void says(Member member, ReplicaState replica, int epoch) {
        surveys.put(member.node(), new SlotSurvey(SLOT, cluster.state(SLOT).transition(), replica, epoch));
    }

    private int recoveredSlots() {
        List<RecoveryOutcome> outcomes = new ArrayList<>();
        new Recovery(cluster.context, cluster.membership).run(new RecoveryOrder(Set.of(), Intent.ACT), outcomes::add);
        cluster.pass(Recovery.CALL_TIMEOUT);
        assertThat(outcomes).singleElement().isInstanceOf(Report.class);
        return ((Report) outcomes.getFirst()).losses().size();
    }
}
