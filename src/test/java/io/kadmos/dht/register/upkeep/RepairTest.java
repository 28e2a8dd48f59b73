package io.kadmos.dht.register.upkeep;

import static io.kadmos.dht.register.ThreeReplicaFixture.KEY;
import static io.kadmos.dht.register.ThreeReplicaFixture.OTHER_KEY;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request.CompareSlots;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.register.ReplicaFixture;
import io.kadmos.dht.register.ThreeReplicaFixture;
import io.kadmos.dht.register.coordinator.RegisterClient;

/** Tests which member a replica compares its slots with, and when. The slots do not all fit into one request. */
class RepairTest {

    private static final Duration INTERVAL = ofSeconds(30);
    private static final Key IN_UPPER_HALF = Stream.iterate(0, i -> i + 1).map(i -> Key.of("upper-" + i))
            .filter(key -> key.id().high() < 0).findFirst().orElseThrow();

    private final ThreeReplicaFixture trio = new ThreeReplicaFixture(new SlotSpace(10));
    private final ReplicaFixture node = trio.first;
    private final RegisterClient registers = node.gateway();
    private final Repair repair = new Repair(node.replica, registers.gateway().members(), registers, trio,
            node.context.random(), INTERVAL);

    @Test
    void inTimeAReplicaGetsWhatAnyOtherMemberHas() {
        trio.second.hold(KEY, trio.value(1));
        trio.third.hold(OTHER_KEY, trio.value(1));
        start();
        trio.pass(INTERVAL.multipliedBy(3));
        assertThat(List.of(KEY, OTHER_KEY)).allMatch(key -> node.held(key).isPresent());
    }

    @Test
    void theFirstComparisonComesAfterTheIntervalGiveOrTakeHalf() {
        start();
        trio.pass(INTERVAL.dividedBy(2));
        assertThat(trio.members).allMatch(each -> each.asked.isEmpty());
        trio.pass(INTERVAL);
        assertThat(trio.members).anyMatch(each -> !each.asked.isEmpty());
    }

    @Test
    void aReplicaIsCatchingUpUntilItHasComparedWithEachMemberAfterItsStartOrALostContact() {
        trio.third.hold(KEY, trio.value(1));
        start();
        secondEnters(NodeState.ACTIVE);
        assertThat(repair.isCatchingUp()).isTrue();
        trio.pass(INTERVAL.multipliedBy(3));
        assertThat(node.held(KEY)).isPresent();
        assertThat(repair.isCatchingUp()).isFalse();

        secondEnters(NodeState.SUSPECT);
        assertThat(repair.isCatchingUp()).isTrue();
        secondEnters(NodeState.ACTIVE);
        assertThat(repair.isCatchingUp()).isFalse();
    }

    @Test
    void aFailedPullDoesNotEndTheCatchUp() {
        trio.second.hold(KEY, trio.value(1));
        start();
        trio.second.disk.unreadable(true);
        trio.pass(INTERVAL.multipliedBy(3));
        assertThat(node.held(KEY)).isEmpty();
        assertThat(repair.isCatchingUp()).isTrue();
    }

    @Test
    void aKeyThatAlwaysHasARecentRecordDoesNotProlongTheCatchUpForever() {
        start();
        for (int second = 0; second < INTERVAL.multipliedBy(7).toSeconds(); second++) {
            trio.second.hold(KEY, trio.value(1));
            trio.pass(ofSeconds(1));
        }
        assertThat(node.held(KEY)).as("every pull has skipped the record").isEmpty();
        assertThat(repair.isCatchingUp()).isFalse();
    }

    @Test
    void equalReplicasExchangeOnlyDigests() {
        trio.allHold(KEY, trio.value(1));
        secondEnters(NodeState.ACTIVE);
        assertThat(trio.second.asked).isNotEmpty().hasOnlyElementsOfType(CompareSlots.class);
    }

    @Test
    void aMemberThatIsActiveAgainIsComparedAtOnceInAllSlots() {
        List<Key> missed = List.of(KEY, OTHER_KEY, IN_UPPER_HALF);
        missed.forEach(key -> trio.second.hold(key, trio.value(1)));
        secondEnters(NodeState.SUSPECT);
        assertThat(trio.second.asked).isEmpty();

        secondEnters(NodeState.ACTIVE);
        assertThat(missed).allMatch(key -> node.held(key).isPresent());
        assertThat(trio.third.asked).isEmpty();
    }

    @Test
    void slotsThatAlwaysDifferDoNotUseUpEveryComparison() {
        ThreeReplicaFixture.keys(80).forEach(key -> node.hold(key, trio.value(1)));
        trio.second.hold(IN_UPPER_HALF, trio.value(1));
        for (int i = 0; i < 5; i++) {
            secondEnters(NodeState.ACTIVE);
        }
        assertThat(node.held(IN_UPPER_HALF)).isPresent();
    }

    @Test
    void oneComparisonRepairsAllSlots() {
        List<Key> missed = ThreeReplicaFixture.keys(400);
        missed.forEach(key -> trio.second.hold(key, trio.value(1)));
        trio.pass(INTERVAL);
        secondEnters(NodeState.ACTIVE);
        trio.pass(INTERVAL);
        assertThat(missed).allMatch(key -> node.held(key).isPresent());
    }

    private void start() {
        repair.start();
        tick();
    }

    private void tick() {
        repair.checkForPause();
        trio.schedule(ofSeconds(1), this::tick);
    }

    private void secondEnters(NodeState state) {
        repair.entered(trio.second.member.node(), state);
        trio.pass(ofSeconds(3));
    }
}
