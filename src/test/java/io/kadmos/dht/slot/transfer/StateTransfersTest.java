package io.kadmos.dht.slot.transfer;

import static io.kadmos.dht.register.ThreeReplicaFixture.SLOT;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.event.NodeEvent.SlotActivated;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.register.ReplicaFixture;

class StateTransfersTest {

    private static final Duration LESS_THAN_A_PAUSE = ofMillis(50);

    private final Handover handover = new Handover(new SlotSpace(6));
    private final ReplicaFixture joiner = handover.joiner;
    private final StateTransfers stateTransfers = new StateTransfers(joiner.context, new TransferProgress(), _ -> {});

    @BeforeEach
    void followTheTable() {
        joiner.context.table().onChange(stateTransfers::changed);
    }

    @Test
    void aSlotIsCountedWhileItIsTakenOverAndReportedWhenItIsActive() {
        Key key = handover.offer(SLOT, 1);
        handover.appoint(SLOT, 2);
        assertThat(stateTransfers.count()).isOne();
        handover.trio.pass(ofSeconds(1));
        assertThat(stateTransfers.count()).isZero();
        assertThat(joiner.held(key)).isPresent();
        assertThat(joiner.events).containsOnlyOnce(new SlotActivated(SLOT.index()));
    }

    @Test
    void thirtyTwoSlotsAreTakenOverAtOnceAndTheOthersFollowWithoutAPause() {
        handover.slots.forEach(slot -> handover.appoint(slot, 2));
        handover.trio.pass(LESS_THAN_A_PAUSE);
        assertThat(handover.mostSlotsAtOnce()).isEqualTo(32);
        assertThat(joiner.context.table().served()).isEqualTo(handover.slots);
        assertThat(stateTransfers.count()).isZero();
    }

    @Test
    void aRecordThatComesAfterTheSlotHasMovedOnIsNotStored() {
        Key key = handover.offer(SLOT, 1);
        handover.appoint(SLOT, 2);
        handover.untilRecordsAreOnTheirWay();
        handover.appoint(SLOT, 4);
        handover.trio.pass(LESS_THAN_A_PAUSE);
        assertThat(joiner.held(key)).isEmpty();
    }

    @Test
    void aDiskThatIsNotTrustedTakesNothingOver() {
        joiner.context.table().trust().contested("a copy");
        handover.appoint(SLOT, 2);
        handover.trio.pass(ofSeconds(1));
        assertThat(handover.giver.asked).isEmpty();
        assertThat(stateTransfers.count()).isOne();
    }

    @Test
    void thousandsOfWaitingStateTransfersThatCannotBeginDoNotFillTheStack() {
        Handover large = new Handover(SlotSpace.DEFAULT);
        StateTransfers many = new StateTransfers(large.joiner.context, new TransferProgress(), _ -> {});
        large.joiner.context.table().onChange(many::changed);
        large.slots.forEach(slot -> large.appoint(slot, 2));
        large.joiner.context.table().trust().contested("a copy");
        large.trio.pass(LESS_THAN_A_PAUSE);
        assertThat(many.count()).isGreaterThan(4_000);
    }
}
