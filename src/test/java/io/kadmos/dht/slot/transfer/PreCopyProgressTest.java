package io.kadmos.dht.slot.transfer;

import static io.kadmos.dht.register.ThreeReplicaFixture.SLOT;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request.ListRows;
import io.kadmos.dht.message.Request.ListSegments;
import io.kadmos.dht.message.Request.ListStateTransfer;
import io.kadmos.dht.message.Request.PreCopy;
import io.kadmos.dht.message.Request.ScanRecords;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.register.ThreeReplicaFixture;
import io.kadmos.dht.register.coordinator.write.Samples;

/** Tests how pre-copies progress over time, with a source that has rows. */
class PreCopyProgressTest {

    private final Handover handover = new Handover(new SlotSpace(2));
    private final ThreeReplicaFixture trio = handover.trio;
    private final TransferProgress progress = new TransferProgress();
    private final PreCopies preCopies = new PreCopies(handover.joiner.context, progress, _ -> false);

    @BeforeEach
    void start() {
        preCopies.register(handover.joiner);
        preCopies.start();
    }

    @Test
    void slotsArePendingUntilTheirRowsHaveCome() {
        preCopySlotsOf(1);
        assertThat(preCopies.pending()).isEqualTo(handover.slots.size());
        trio.pass(ofSeconds(1));
        assertThat(preCopies.pending()).isZero();
        assertThat(progress.status(0).keys()).isEqualTo(handover.slots.size());
    }

    /** The node would otherwise report that data is moving, for up to two minutes after a move has ended. */
    @Test
    void anUnfinishedPreCopyIsNotPendingAfterItsSlotHasBeenDecided() {
        preCopySlotsOf(1);
        Configuration first = new Configuration(1, List.of(handover.giver.member));
        handover.joiner.context.table().learn(SLOT,
                new ConfigurationTransition(first, new Configuration(2, List.of(trio.third.member))));
        assertThat(preCopies.pending()).isEqualTo(handover.slots.size() - 1);
    }

    @Test
    void smallSlotsPreCopyTogether() {
        preCopySlotsOf(1);
        assertThat(handover.passAndCountScans(ofSeconds(1))).isGreaterThan(1);
    }

    @Test
    void slotsWithTheLargestValuesPreCopyAboutFourAtATime() {
        Handover dense = new Handover(new SlotSpace(4));
        PreCopies many = new PreCopies(dense.joiner.context, progress, _ -> false);
        many.register(dense.joiner);
        dense.slots.forEach(slot -> dense.offer(slot, 1_000_000));
        preCopy(dense, dense.slots);
        assertThat(dense.passAndCountScans(ofSeconds(5))).isBetween(4L, 5L);
        assertThat(many.expected()).isEqualTo(dense.slots.size());
    }

    /**
     * Otherwise, the source is asked for more data than its channel can carry, and fetches wait until they time out.
     */
    @Test
    void aFewEmptySlotsBetweenLargeOnesDoNotLetManyPreCopyTogether() {
        Handover sparse = new Handover(new SlotSpace(6));
        PreCopies many = new PreCopies(sparse.joiner.context, progress, _ -> false);
        many.register(sparse.joiner);
        sparse.slots.stream().filter(slot -> slot.index() % 16 == 0).forEach(slot -> sparse.offer(slot, 1_000_000));
        preCopy(sparse, sparse.slots);
        assertThat(sparse.passAndCountScans(ofSeconds(5))).isLessThanOrEqualTo(8);
        assertThat(many.expected()).isEqualTo(sparse.slots.size());
    }

    @Test
    void afterALargeSlotSmallOnesPreCopyManyAtATimeAgain() {
        Handover mixed = new Handover(new SlotSpace(7));
        new PreCopies(mixed.joiner.context, progress, _ -> false).register(mixed.joiner);
        mixed.offer(SLOT, 200_000);
        preCopy(mixed, mixed.slots);
        assertThat(mixed.passAndCountScans(ofSeconds(5))).isGreaterThan(8);
    }

    @Test
    void aSourceThatRefusesScansIsListedAndFetched() {
        handover.giver.refused.add(ScanRecords.class);
        preCopySlotsOf(1);
        trio.pass(ofSeconds(1));
        assertThat(progress.status(0).keys()).isEqualTo(handover.slots.size());
        assertThat(preCopies.pending()).isZero();
    }

    @Test
    void aJoinerListsOnlyTheSegmentsThatChangedAfterItsPreCopy() {
        List<Key> keys = IntStream.range(0, 20_000).mapToObj(i -> Key.of("key-" + i))
                .filter(key -> handover.giver.context.table().slotOf(key).equals(SLOT)).limit(3_000).toList();
        keys.forEach(key -> handover.giver.hold(key, Samples.record(1, "old")));
        preCopy(List.of(SLOT));
        trio.pass(ofSeconds(1));
        keys.subList(0, 5).forEach(key -> handover.giver.hold(key, Samples.record(2, "new")));
        handover.giver.asked.clear();

        handover.appoint(SLOT, 2);
        trio.pass(ofSeconds(1));
        new StateTransfers(handover.joiner.context, progress, _ -> {}).changed(SLOT);
        trio.pass(ofSeconds(1));

        assertThat(handover.joiner.context.table().state(SLOT).orElseThrow().isActive()).isTrue();
        assertThat(keys).allMatch(key -> handover.joiner.held(key).equals(handover.giver.held(key)));
        assertThat(handover.giver.asked)
                .noneMatch(each -> each instanceof ListStateTransfer list && list.after() != null)
                .anyMatch(each -> each instanceof ListSegments list && list.segments().bits().cardinality() <= 5);
    }

    /** Otherwise, a dead member would cost one timeout per slot. */
    @Test
    void aMemberThatFailedIsAskedLastForAMinuteOrTwo() {
        trio.third.refused.add(ListRows.class);
        trio.pass(ofSeconds(30));
        assertThat(isThirdAskedFor(handover.slots.get(0))).isTrue();
        trio.pass(ofSeconds(58));
        assertThat(isThirdAskedFor(handover.slots.get(1))).isFalse();
        trio.pass(ofMinutes(1));
        assertThat(isThirdAskedFor(handover.slots.get(2))).isTrue();
    }

    /** The state transfer may already have compared the rows, so nothing would confirm or erase this row. */
    @Test
    void aRecordThatComesAfterTheNodeHasBecomeAMemberIsNotStored() {
        Key key = handover.offer(SLOT, 1);
        preCopy(List.of(SLOT));
        handover.untilRecordsAreOnTheirWay();
        handover.appoint(SLOT, 2);
        trio.pass(ofSeconds(1));
        assertThat(handover.joiner.held(key)).isEmpty();
    }

    @Test
    void aSlotIsForgottenOnlyWhenNobodyHasAskedForAMinute() {
        trio.pass(ofSeconds(30));
        preCopy(List.of(SLOT));
        trio.pass(ofSeconds(59));
        assertThat(preCopies.isPreCopying(SLOT)).isTrue();
        trio.pass(ofMinutes(1));
        assertThat(preCopies.isPreCopying(SLOT)).isFalse();
    }

    @Test
    void aNodeThatDrainsFetchesNothing() {
        assertThat(preCopies.isDraining()).isFalse();
        preCopies.drain();
        preCopySlotsOf(1);
        trio.pass(ofSeconds(1));
        assertThat(preCopies.isDraining()).isTrue();
        assertThat(handover.giver.asked).isEmpty();
    }

    /** Pre-copies a slot whose first member is the third node. */
    private boolean isThirdAskedFor(Slot slot) {
        trio.third.asked.clear();
        handover.joiner.ask(new PreCopy(List.of(new SlotEpoch(slot, 1)),
                List.of(trio.third.member, handover.giver.member)));
        trio.pass(ofSeconds(1));
        return !trio.third.asked.isEmpty();
    }

    private void preCopySlotsOf(int bytes) {
        handover.slots.forEach(slot -> handover.offer(slot, bytes));
        preCopy(handover.slots);
    }

    private void preCopy(List<Slot> slots) {
        preCopy(handover, slots);
    }

    private static void preCopy(Handover between, List<Slot> slots) {
        between.joiner.ask(new PreCopy(slots.stream().map(slot -> new SlotEpoch(slot, 1)).toList(),
                List.of(between.giver.member)));
    }
}
