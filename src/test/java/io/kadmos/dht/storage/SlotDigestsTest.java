package io.kadmos.dht.storage;

import static io.kadmos.dht.storage.SampleRows.record;
import static io.kadmos.dht.storage.SampleRows.tombstone;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.runtime.Disk.Entry;

class SlotDigestsTest {

    private static final Key ONE = Key.of("one");
    private static final Key TWO = Key.of("two");
    private static final Key THREE = Key.of("three");

    private final SlotDigests digests = new SlotDigests();

    /** These sums are stored on disk and compared between releases. With a different hash, they would never match. */
    @Test
    void aRowCountsInADigestAsInAnOlderRelease() {
        assertThat(SlotDigests.hash(Key.of("a key"), tombstone(1).at(new Ballot(3, 5, 7)).header()))
                .isEqualTo(0x0e3b19cdc0ea51c3L);
    }

    /** Most clusters have 4,096 slots. */
    @ParameterizedTest
    @ValueSource(ints = {0, 4_095, 4_096, 65_535})
    void theRowsAndTombstonesOfEverySlotAreCounted(int index) {
        Slot slot = new Slot(index);
        assertThat(digests.of(slot)).isZero();
        assertThat(digests.tombstones(slot)).isZero();
        digests.replace(slot, ONE, null, record(1, "value").header());
        digests.replace(slot, ONE, record(1, "value").header(), record(2, "another").header());
        digests.replace(slot, TWO, null, tombstone(1).header());
        digests.replace(slot, THREE, null, tombstone(1).header());
        digests.replace(new Slot(7), THREE, null, tombstone(1).header());
        assertSums(digests, 4, 3);
        Edit last = digests.replace(slot, THREE, tombstone(1).header(), null);
        assertSums(digests, 3, 2);
        assertThat(digests.tombstones(slot)).isEqualTo(1);

        SlotDigests restarted = new SlotDigests();
        assertThat(restarted.loadEntry(new Entry(last.key(), Objects.requireNonNull(last.value())))).isTrue();
        assertSums(restarted, 2, 1);
        assertThat(restarted.of(slot)).isEqualTo(digests.of(slot))
                .isEqualTo(SlotDigests.hash(ONE, record(2, "another").header())
                        + SlotDigests.hash(TWO, tombstone(1).header()));
    }

    private static void assertSums(SlotDigests digests, long rows, long tombstones) {
        assertThat(digests.rows()).isEqualTo(rows);
        assertThat(digests.tombstones()).isEqualTo(tombstones);
    }
}
