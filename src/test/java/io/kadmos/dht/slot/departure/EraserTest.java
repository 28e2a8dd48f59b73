package io.kadmos.dht.slot.departure;

import static io.kadmos.dht.slot.PlayedCluster.SLOT;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.record.Slot;
import io.kadmos.dht.slot.PlayedCluster;

class EraserTest {

    private static final Slot NEXT = new Slot(1);
    private static final Duration A_MOMENT = Duration.ofMillis(100);

    private final PlayedCluster cluster = new PlayedCluster();
    private final HandedRows rows = new HandedRows(cluster);
    private final Set<Slot> kept = new HashSet<>();
    private final Eraser eraser = new Eraser(cluster.context, kept::contains);

    @Test
    void erasesAllPagesOfItsSlotWithTombstonesAndCorruptRows() {
        rows.storeValues(SLOT, 200);
        rows.storeTombstone(SLOT);
        rows.storeCorrupt(SLOT);
        rows.storeValues(NEXT, 1);
        erase();
        assertThat(rows.onDisk(SLOT)).isZero();
        assertThat(rows.onDisk(NEXT)).isOne();
    }

    @Test
    void leavesTheRowsWhenTheNodeBecomesAMemberMeanwhile() {
        rows.storeValues(SLOT, 1);
        cluster.disk.keepNextResponse();
        erase();
        cluster.move(SLOT, cluster.present);
        cluster.disk.reply();
        assertThat(rows.onDisk(SLOT)).isOne();
    }

    @Test
    void leavesTheRowsOfASealedReplica() {
        cluster.place(1, cluster.present);
        rows.storeValues(SLOT, 1);
        cluster.move(SLOT, cluster.successors);
        erase();
        assertThat(rows.onDisk(SLOT)).isOne();
    }

    /** Otherwise, client reads would queue behind the reads of every row in every slot that was handed over. */
    @Test
    void takesOnePageAndOneSlotAfterTheOther() {
        rows.storeValues(SLOT, 600);
        rows.storeValues(NEXT, 1);
        cluster.disk.keepNextResponse();
        eraser.erase(SLOT);
        eraser.erase(NEXT);
        cluster.pass(A_MOMENT);
        assertThat(rows.onDisk(NEXT)).isOne();
        cluster.disk.reply();
        assertThat(rows.onDisk(SLOT)).isPositive();
        cluster.pass(A_MOMENT);
        assertThat(rows.onDisk(SLOT)).isZero();
        assertThat(rows.onDisk(NEXT)).isZero();
    }

    @Test
    void skipsAQueuedSlotWhoseRowsMustNowBeKept() {
        rows.storeValues(SLOT, 1);
        rows.storeValues(NEXT, 1);
        eraser.erase(new Slot(2));
        eraser.erase(SLOT);
        eraser.erase(NEXT);
        kept.add(SLOT);
        cluster.pass(A_MOMENT);
        assertThat(rows.onDisk(SLOT)).isOne();
        assertThat(rows.onDisk(NEXT)).isZero();
    }

    @Test
    void continuesOnlyWhenEveryRowOfAPageIsRead() {
        rows.storeValues(SLOT, 2);
        rows.storeValues(NEXT, 1);
        eraseUpToTheReadOfACorruptRow();
        eraser.erase(NEXT);
        cluster.pass(A_MOMENT);
        assertThat(rows.onDisk(NEXT)).isOne();
        cluster.disk.reply();
        cluster.pass(A_MOMENT);
        assertThat(rows.onDisk(SLOT)).isZero();
        assertThat(rows.onDisk(NEXT)).isZero();
    }

    @Test
    void leavesARowWhoseSlotIsKeptByTheTimeItIsRead() {
        eraseUpToTheReadOfACorruptRow();
        kept.add(SLOT);
        cluster.disk.reply();
        cluster.pass(A_MOMENT);
        assertThat(rows.onDisk(SLOT)).isOne();
    }

    /** The disk returns the slot's listing, and delays the read of the only row that is not cached. */
    private void eraseUpToTheReadOfACorruptRow() {
        rows.storeCorrupt(SLOT);
        cluster.disk.keepNextResponse();
        erase();
        cluster.disk.keepNextResponse();
        cluster.disk.reply();
    }

    private void erase() {
        eraser.erase(SLOT);
        cluster.pass(A_MOMENT);
    }
}
