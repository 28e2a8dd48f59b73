package io.kadmos.dht.slot.transfer;

import static io.kadmos.dht.register.ThreeReplicaFixture.FIRST_EPOCH;
import static io.kadmos.dht.register.ThreeReplicaFixture.KEY;
import static io.kadmos.dht.register.ThreeReplicaFixture.OTHER_KEY;
import static io.kadmos.dht.register.ThreeReplicaFixture.SLOT;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.event.NodeEvent.Discard;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request.FetchRecords;
import io.kadmos.dht.message.Request.ListRows;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.ReplicaFixture;
import io.kadmos.dht.register.ThreeReplicaFixture;
import io.kadmos.dht.slot.transfer.SlotTransfer.Pace;

class SlotTransferTest {

    private final ThreeReplicaFixture trio = new ThreeReplicaFixture();
    private final ReplicaFixture giver = trio.first;
    private final ReplicaFixture taker = trio.third;
    private final Configuration withoutTaker = new Configuration(1, List.of(giver.member));
    private final Configuration withTaker = new Configuration(1, List.of(giver.member, taker.member));
    private final StoredRecord older = trio.value(1);
    private final StoredRecord newer = trio.value(1);
    private final TransferProgress received = new TransferProgress();
    private boolean isWanted = true;

    @BeforeEach
    void theGiverOffersItsRecords() {
        new TransferServer(giver.context, new TransferProgress()).register(giver);
    }

    /** One page of the source spans several pages of the receiver. */
    @Test
    void overManyPagesOnlyWhatIsMissingIsFetchedAndOnlyWhatTheSourceLacksIsObsolete() {
        List<Key> keys = ThreeReplicaFixture.keys(4 * Response.Rows.MAX_ROWS);
        List<Key> given = IntStream.range(0, keys.size()).filter(i -> i % 3 == 0).mapToObj(keys::get).toList();
        List<Key> missing = List.of(given.getFirst(), given.getLast());
        given.forEach(key -> giver.hold(key, older));
        keys.stream().filter(key -> !missing.contains(key)).forEach(key -> taker.hold(key, older));

        assertThat(transfer(withoutTaker))
                .contains(Set.copyOf(keys.stream().filter(key -> !given.contains(key)).toList()));
        assertThat(missing).allSatisfy(key -> assertThat(taker.held(key)).contains(older));
        assertThat(received.status(0).keys()).isEqualTo(missing.size());
    }

    @Test
    void aJoinerTakesTheRecordsOfTheSourceEvenInPlaceOfNewerOnes() {
        eachIsAheadInOneKey();
        assertThat(transfer(withoutTaker)).contains(Set.of());
        assertThat(taker.held(KEY)).contains(newer);
        assertThat(taker.held(OTHER_KEY)).contains(older);
    }

    /** Other replicas may be using this member as the source of a state transfer (protocol.md T8). */
    @Test
    void theRowsOfAPreviousMemberOnlyRise() {
        eachIsAheadInOneKey();
        assertThat(transfer(withTaker)).contains(Set.of());
        assertThat(taker.held(KEY)).contains(newer);
        assertThat(taker.held(OTHER_KEY)).contains(newer);
    }

    @Test
    void aValueOfAnOlderEpochThatTheSourceLacksIsReportedAsDiscarded() {
        taker.hold(KEY, older);
        taker.hold(OTHER_KEY, trio.tombstone(1));
        assertThat(transfer(new Configuration(2, withTaker.members()))).contains(Set.of(KEY, OTHER_KEY));
        assertThat(taker.events).containsExactly(new NodeEvent.ValueDiscarded(SLOT.index(), Discard.TRANSFER));
    }

    @Test
    void aCorruptRowThatTheSourceLacksIsObsolete() {
        taker.holdCorrupt(KEY, older);
        assertThat(transfer(withoutTaker)).contains(Set.of(KEY));
    }

    @Test
    void aCorruptRowThatTheSourceHasIsRepaired() {
        taker.holdCorrupt(KEY, older);
        giver.hold(KEY, older);
        assertThat(transfer(withTaker)).contains(Set.of());
        assertThat(taker.held(KEY)).contains(older);
    }

    @Test
    void aRowOfAPreviousMemberThatRisesDuringTheFetchStays() {
        giver.hold(KEY, older);
        List<Optional<Set<Key>>> outcomes = start(withTaker);
        Handover.untilAskedForRecords(trio, giver);
        taker.hold(KEY, newer);
        trio.pass(ofSeconds(1));
        assertThat(outcomes).containsExactly(Optional.of(Set.of()));
        assertThat(taker.held(KEY)).contains(newer);
    }

    @Test
    void recordsThatDoNotComeFailTheTransfer() {
        giver.hold(KEY, older);
        giver.refused.add(FetchRecords.class);
        assertThat(transfer(withoutTaker)).isEmpty();
    }

    @Test
    void aRangeThatTheReceiverCannotReadFailsTheTransfer() {
        taker.disk.unreadable(true);
        assertThat(transfer(withoutTaker)).isEmpty();
    }

    @Test
    void aRowThatTheOnlySourceCannotReadFailsTheTransfer() {
        giver.holdCorrupt(KEY, older);
        assertThat(transfer(withoutTaker)).isEmpty();
    }

    @Test
    void theReceiverLearnsOfANewerEpochFromTheSource() {
        Configuration next = new Configuration(2, withoutTaker.members());
        giver.context.table().learn(SLOT, new ConfigurationTransition(withoutTaker, next));
        assertThat(transfer(withoutTaker)).isEmpty();
        assertThat(taker.context.table().configuration(SLOT)).contains(next);
    }

    @Test
    void aTransferThatIsNotWantedFailsWithoutARequest() {
        isWanted = false;
        assertThat(transfer(withoutTaker)).isEmpty();
        assertThat(giver.asked).isEmpty();
    }

    private void eachIsAheadInOneKey() {
        giver.hold(KEY, newer);
        taker.hold(KEY, older);
        giver.hold(OTHER_KEY, older);
        taker.hold(OTHER_KEY, newer);
    }

    /** Returns the obsolete keys, or empty if the transfer fails. */
    private Optional<Set<Key>> transfer(Configuration previous) {
        List<Optional<Set<Key>>> outcomes = start(previous);
        trio.pass(ofSeconds(1));
        assertThat(outcomes).hasSize(1);
        return outcomes.getFirst();
    }

    /** Returns a list to which the outcome will be added. */
    private List<Optional<Set<Key>>> start(Configuration previous) {
        List<Optional<Set<Key>>> outcomes = new ArrayList<>();
        TransferPlan plan = new TransferPlan(List.of(giver.member), previous, 1,
                after -> new ListRows(FIRST_EPOCH, after), () -> isWanted);
        new SlotTransfer(taker.context, SLOT, plan, Pace.AT_ONCE, received::moved, outcomes::add).start();
        return outcomes;
    }
}
