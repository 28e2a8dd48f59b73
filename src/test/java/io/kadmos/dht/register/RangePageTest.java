package io.kadmos.dht.register;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.Summary;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.record.WriteHistory;

class RangePageTest {

    @Test
    void itsFootprintCoversTheCharactersOfLongNames() {
        String name = "k".repeat(Key.MAX_BYTES);
        RangePage page = new RangePage(List.of(new RangePage.Folder(name)), null);
        assertThat(page.footprintBytes()).isGreaterThan(Character.BYTES * name.length());
    }

    @Test
    void listsAKeyWithItsExpiry() {
        assertThat(endingAt(9).expiresAt()).isEqualTo(Instant.ofEpochMilli(9));
        assertThat(endingAt(RecordHeader.NEVER).expiresAt()).isNull();
    }

    private static RangePage.Found endingAt(long millis) {
        RecordHeader header = new RecordHeader(new Ballot(1, 2, 3), new Version(2, 3), false, millis,
                WriteHistory.beginningIn(1));
        return RangePage.Found.of(Key.of("a"), new Summary(header, "", 0));
    }
}
