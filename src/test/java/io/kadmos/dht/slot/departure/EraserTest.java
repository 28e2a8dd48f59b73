package io.kadmos.dht.slot.departure;

import static io.kadmos.dht.slot.PlayedCluster.SLOT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.record.Slot;
import io.kadmos.dht.slot.PlayedCluster;

class EraserTest {

    private final PlayedCluster cluster = new PlayedCluster();
    private final HandedRows rows = new HandedRows(cluster);
    private final AtomicInteger ended = new AtomicInteger();

    @Test
    void erasesAllPagesOfItsSlotWithTombstonesAndDamagedRows() {
        rows.storeValues(SLOT, 200);
        rows.storeTombstone(SLOT);
        rows.storeDamaged(SLOT);
        rows.storeValues(new Slot(1), 1);
        erase();
        assertThat(rows.onDisk(SLOT)).isZero();
        assertThat(rows.onDisk(new Slot(1))).isOne();
        assertThat(ended).hasValue(1);
    }

    @Test
    void leavesTheRowsWhenTheNodeBecomesAMemberMeanwhile() {
        rows.storeValues(SLOT, 1);
        cluster.disk.keepNextAnswer();
        erase();
        cluster.move(SLOT, cluster.present);
        cluster.disk.answer();
        assertThat(rows.onDisk(SLOT)).isOne();
        assertThat(ended).hasValue(1);
    }

    @Test
    void leavesTheRowsOfASealedReplica() {
        cluster.place(1, cluster.present);
        rows.storeValues(SLOT, 1);
        cluster.move(SLOT, cluster.successors);
        erase();
        assertThat(rows.onDisk(SLOT)).isOne();
    }

    private void erase() {
        new Eraser(cluster.context, SLOT).start(ended::incrementAndGet);
    }
}
