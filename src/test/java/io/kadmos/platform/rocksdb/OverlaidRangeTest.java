package io.kadmos.platform.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.runtime.Disk.Entry;

final class OverlaidRangeTest {

    @Test
    void equalsAMapToWhichTheEditsWereApplied() {
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 1_000; round++) {
            List<Entry> stored = new ArrayList<>();
            List<Edit> edits = new ArrayList<>();
            Map<Integer, Integer> expected = new TreeMap<>();
            for (int key = 125; key < 131; key++) {
                if (random.nextBoolean()) {
                    stored.add(new Entry(new byte[]{(byte) key}, new byte[1]));
                    expected.put(key, 1);
                }
                if (random.nextBoolean()) {
                    boolean deletes = random.nextBoolean();
                    edits.add(new Edit(new byte[]{(byte) key}, deletes ? null : new byte[2]));
                    expected.compute(key, (_, _) -> deletes ? null : 2);
                }
            }
            assertThat(new OverlaidRange(stored.iterator(), edits)).toIterable()
                    .map(entry -> Map.entry(Byte.toUnsignedInt(entry.key()[0]), entry.value().length))
                    .containsExactlyElementsOf(expected.entrySet());
        }
    }
}
