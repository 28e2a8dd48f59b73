package io.kadmos.dht.slot.departure;

import static io.kadmos.dht.slot.PlayedCluster.MOMENT;
import static io.kadmos.dht.slot.PlayedCluster.RETIRE_AFTER;
import static io.kadmos.dht.slot.PlayedCluster.SLOT;
import static io.kadmos.dht.slot.PlayedCluster.TICK;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.message.Request.AnnounceTransitions;
import io.kadmos.dht.message.Request.PreCopy;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.ReplicaState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.slot.PlayedCluster;
import io.kadmos.dht.slot.transfer.LoneReplica;
import io.kadmos.dht.slot.transfer.PreCopies;
import io.kadmos.dht.slot.transfer.TransferProgress;

class RetirementTest {

    private static final Duration ONE_LOOK = TICK.dividedBy(5).plus(MOMENT);

    private final PlayedCluster cluster = new PlayedCluster();
    private final HandedRows rows = new HandedRows(cluster);
    private final PreCopies preCopies = new PreCopies(cluster.context, new TransferProgress(), _ -> false);
    private final List<Integer> toGo = new ArrayList<>();
    private final Retirement retirement = new Retirement(cluster.context, cluster.metadata, preCopies, toGo::add);

    @BeforeEach
    void start() {
        retirement.start();
    }

    @Test
    void replicasAreErasedAsSoonAsAllSuccessorsAreActive() {
        handOver(2);
        cluster.pass(ONE_LOOK);
        assertThat(cluster.state(SLOT).replica()).isEqualTo(ReplicaState.INACTIVE);
        assertThat(cluster.context.rows().values()).isZero();
        assertThat(toGo).containsExactly(1, 0);
    }

    @Test
    void aQuorumOfSuccessorsIsEnoughOnlyAfterRetireAfter() {
        cluster.silence(cluster.joiner);
        handOver(1);
        cluster.pass(RETIRE_AFTER);
        assertThat(rows.onDisk(SLOT)).isOne();
        cluster.pass(TICK);
        assertThat(rows.onDisk(SLOT)).isZero();
    }

    @Test
    void aMinorityOfSuccessorsIsNeverEnough() {
        cluster.silence(cluster.joiner);
        cluster.silence(cluster.third);
        handOver(1);
        cluster.pass(RETIRE_AFTER.multipliedBy(2));
        assertThat(rows.onDisk(SLOT)).isOne();
        assertThat(retirement.toGo()).isOne();
    }

    @Test
    void aMemberOfTheNextEpochDoesNotRetire() {
        cluster.place(1, cluster.present);
        cluster.move(SLOT, cluster.present);
        cluster.pass(ONE_LOOK);
        assertThat(cluster.state(SLOT).replica()).isEqualTo(ReplicaState.SEALED);
        assertThat(retirement.toGo()).isZero();
    }

    @Test
    void leftoversAreErasedHoweverManyReplicasWaitForTheirSuccessors() {
        Slot foreign = new Slot(100);
        cluster.refuse(AnnounceTransitions.class);
        handOver(20);
        rows.storeValues(foreign, 1);
        cluster.pass(ONE_LOOK);
        assertThat(rows.onDisk(foreign)).isZero();
        assertThat(cluster.context.rows().values()).isEqualTo(20);
    }

    @Test
    void aNodeThatDrainsErasesWhatItHasReadBack() {
        preCopies.drain();
        rows.successorsHave(1);
        handOver(1);
        cluster.pass(ONE_LOOK);
        assertThat(retirement.valuesConfirmed()).isOne();
        assertThat(rows.onDisk(SLOT)).isZero();
    }

    @Test
    void aValueThatIsNotReadBackStaysUntilTheNodeHasServedItsSlotAgain() {
        preCopies.drain();
        handOver(1);
        cluster.pass(TICK);
        assertThat(rows.onDisk(SLOT)).isOne();

        cluster.move(SLOT, cluster.present);
        cluster.activate(SLOT);
        cluster.pass(TICK);
        rows.successorsHave(1);
        cluster.move(SLOT, cluster.successors);
        cluster.pass(TICK);
        assertThat(rows.onDisk(SLOT)).isZero();
    }

    /** Otherwise, the state transfer would have to fetch the rows while the slot is sealed. */
    @Test
    void rowsThatWaitToBeErasedStayIfTheirSlotIsPreCopiedMeanwhile() {
        Slot returning = new Slot(1);
        rows.storeValues(SLOT, 1);
        rows.storeValues(returning, 1);
        cluster.disk.keepNextResponse();
        cluster.pass(ONE_LOOK);
        new LoneReplica(_ -> new Response.Busy()).ask(preCopies::register,
                new PreCopy(List.of(new SlotEpoch(returning, 1)), List.of(cluster.second)), _ -> {});
        cluster.disk.reply();
        cluster.pass(MOMENT);
        assertThat(rows.onDisk(SLOT)).isZero();
        assertThat(rows.onDisk(returning)).isOne();
    }

    /** Replaces the node in the given number of slots, each of which has one value. */
    private void handOver(int slots) {
        for (Slot slot : cluster.place(slots, cluster.present)) {
            rows.storeValues(slot, 1);
            cluster.move(slot, cluster.successors);
        }
    }
}
