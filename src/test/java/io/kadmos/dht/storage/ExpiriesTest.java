package io.kadmos.dht.storage;

import static io.kadmos.dht.register.ThreeReplicaFixture.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.ReplicaFixture;
import io.kadmos.dht.register.ThreeReplicaFixture;

/** Tests that a sweep skips the part of the expiry index that is known to be empty, and no more. */
class ExpiriesTest {

    private final ThreeReplicaFixture trio = new ThreeReplicaFixture();
    private final ReplicaFixture node = trio.first;

    @Test
    void aScanStartsWhereAnEmptyScanEnded() {
        long endedMillis = trio.wallTime().toEpochMilli();
        assertThat(expired()).isEmpty();
        trio.pass(Duration.ofSeconds(5));

        assertThat(expired()).isEmpty();
        assertThat(node.disk.lastScanStart()).isEqualTo(Layout.expiriesAfter(endedMillis - 1));
    }

    @Test
    void findsAValueThatArrivesExpiredUntilItIsReplaced() {
        assertThat(expired()).isEmpty();
        node.hold(KEY, trio.expiringIn(Duration.ofHours(-1)));

        assertThat(expired()).containsExactly(KEY);
        assertThat(expired()).containsExactly(KEY);
    }

    @Test
    void findsAValueThatArrivesExpiredDuringAScan() {
        node.disk.keepNextResponse();
        List<Key> during = expired();
        node.hold(KEY, trio.expiringIn(Duration.ofHours(-1)));
        node.disk.reply();

        assertThat(during).isEmpty();
        assertThat(expired()).containsExactly(KEY);
    }

    @Test
    void aFailedScanSkipsNothing() {
        node.hold(KEY, trio.expiringIn(Duration.ofHours(-1)));
        node.disk.unreadable(true);
        assertThat(expired()).isEmpty();
        node.disk.unreadable(false);

        assertThat(expired()).containsExactly(KEY);
    }

    private List<Key> expired() {
        List<Key> keys = new ArrayList<>();
        node.replica.rows().expiries().list(null, trio.wallTime().toEpochMilli(), 10,
                page -> page.forEach(each -> keys.add(each.key())));
        return keys;
    }
}
