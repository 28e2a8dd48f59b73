package io.kadmos.dht.slot.reconfiguration;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.register.ThreeReplicaFixture;

class ReadableSlotsTest {

    private final ThreeReplicaFixture trio = new ThreeReplicaFixture();
    private final List<Key> keys = ThreeReplicaFixture.keys(1_100);

    @Test
    void onlyARenewalWaitsForAMemberThatHasNotDroppedItsTombstones() {
        keys.forEach(key -> trio.third.hold(key, trio.tombstone(1)));
        trio.beginSecondEpoch();

        assertThat(find(false)).isEmpty();
        assertThat(find(true)).containsExactly(ThreeReplicaFixture.SLOT);
    }

    @Test
    void aRenewalDoesNotWaitForAMemberThatHasMissedWrites() {
        keys.forEach(key -> trio.allHold(key, trio.value(1)));
        trio.beginSecondEpoch();
        ThreeReplicaFixture.keys(2 * keys.size()).forEach(key -> trio.first.hold(key, trio.tombstone(2)));

        assertThat(find(false)).containsExactly(ThreeReplicaFixture.SLOT);
    }

    private List<Slot> find(boolean losesCopy) {
        List<List<Slot>> found = new ArrayList<>();
        new ReadableSlots(trio.first.context, losesCopy, found::add).find(List.of(ThreeReplicaFixture.SECOND_EPOCH),
                trio.members.stream().map(each -> each.member).toList());
        trio.pass(Duration.ofSeconds(10));
        return found.getFirst();
    }
}
