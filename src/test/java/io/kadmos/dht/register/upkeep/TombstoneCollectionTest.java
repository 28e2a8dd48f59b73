package io.kadmos.dht.register.upkeep;

import static io.kadmos.dht.register.ThreeReplicaFixture.KEY;
import static io.kadmos.dht.register.ThreeReplicaFixture.SLOT;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.ReplicaFixture;
import io.kadmos.dht.register.ThreeReplicaFixture;
import io.kadmos.dht.slot.SlotSettings;

/** Tests when tombstones are removed (protocol.md G1, G4). */
class TombstoneCollectionTest {

    private static final Duration FORGET_AFTER = SlotSettings.DEFAULT.forgetAfter();
    private static final Duration WHILE = ofMinutes(1);

    private final ThreeReplicaFixture trio = new ThreeReplicaFixture();
    private final ReplicaFixture node = trio.first;
    private final TombstoneCollection collection = new TombstoneCollection(node.context);

    @BeforeEach
    void anEpochFollowsADelete() {
        node.hold(KEY, trio.tombstone(1));
        trio.beginSecondEpoch();
    }

    @Test
    void theTimeOfASlotThatWasActiveBeforeCountsFromTheStart() {
        collection.start();
        assertDroppedAfter(FORGET_AFTER);
    }

    @Test
    void theTimeOfASlotThatBecomesActiveLaterCountsFromThen() {
        collection.start();
        trio.pass(WHILE);
        collection.activated(SLOT);
        assertDroppedAfter(FORGET_AFTER);
    }

    @Test
    void theTimeInWhichTheHybridClockStandsStillDoesNotCount() {
        node.context.clock().tick(trio.wallTime().plus(WHILE));
        collection.start();
        assertDroppedAfter(FORGET_AFTER.plus(WHILE));
    }

    @Test
    void moreTombstonesThanTheLimitCallForANewEpoch() {
        collection.start();
        trio.pass(FORGET_AFTER);
        List<Key> keys = ThreeReplicaFixture.keys(SlotSettings.DEFAULT.tombstoneLimit() + 1);
        keys.stream().skip(1).forEach(key -> node.hold(key, trio.tombstone(2)));
        assertThat(collection.wantsNewEpoch(SLOT)).isFalse();
        node.hold(keys.getFirst(), trio.tombstone(2));
        assertThat(collection.wantsNewEpoch(SLOT)).isTrue();
    }

    @Test
    void aFullDiskRenewsASlotWithOneTombstoneIfAllSlotsTogetherHaveMany() {
        collection.start();
        trio.pass(FORGET_AFTER.plus(WHILE));
        node.hold(KEY, trio.tombstone(2));
        node.disk.fillUp();
        assertThat(collection.wantsNewEpoch(SLOT)).isFalse();

        spreadTombstones();
        assertThat(collection.wantsNewEpoch(SLOT)).isTrue();
    }

    @Test
    void aDiskAtItsReserveRenewsOnlyASlotWithALargeShareOfTombstones() {
        collection.start();
        trio.pass(FORGET_AFTER.plus(WHILE));
        node.hold(KEY, trio.tombstone(2));
        spreadTombstones();
        node.disk.fillUp();
        node.disk.reachReserve();
        assertThat(collection.wantsNewEpoch(SLOT)).isTrue();

        ThreeReplicaFixture.keys(20).stream().skip(1).forEach(key -> node.hold(key, trio.value(2)));
        assertThat(collection.wantsNewEpoch(SLOT)).isFalse();
    }

    private void spreadTombstones() {
        Stream.iterate(0, i -> i + 1).map(i -> Key.of("elsewhere-" + i))
                .filter(key -> !node.context.table().slotOf(key).equals(SLOT))
                .limit(SlotSettings.DEFAULT.tombstoneLimit()).forEach(key -> node.hold(key, trio.tombstone(2)));
    }

    @Test
    void anyTombstoneOfAnOldEpochCallsForANewOne() {
        collection.start();
        trio.pass(SlotSettings.DEFAULT.renewAfter().plus(WHILE));
        assertThat(collection.wantsNewEpoch(SLOT)).isFalse();
        node.hold(KEY, trio.tombstone(2));
        assertThat(collection.wantsNewEpoch(SLOT)).isTrue();
    }

    @Test
    void aSlotKeepsItsEpochWhileItsTombstonesWaitToBeDropped() {
        ThreeReplicaFixture.keys(3 * SlotSettings.DEFAULT.tombstoneLimit())
                .forEach(key -> node.hold(key, trio.tombstone(1)));
        List<Boolean> wishes = new ArrayList<>();
        collection.start();
        trio.schedule(FORGET_AFTER, () -> wishes.add(collection.wantsNewEpoch(SLOT)));
        trio.pass(FORGET_AFTER.plus(WHILE));
        assertThat(wishes).containsExactly(false);
    }

    private void assertDroppedAfter(Duration time) {
        trio.pass(time.minusSeconds(1));
        assertThat(node.held(KEY)).isPresent();
        trio.pass(ofSeconds(2));
        assertThat(node.held(KEY)).isEmpty();
    }
}
