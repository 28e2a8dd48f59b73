package io.kadmos.dht.slot.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Response.StateTransferPage;
import io.kadmos.dht.message.RowDigest;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.ClosedTimestamp;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.slot.transfer.StateTransferMerge.Merged;
import io.kadmos.dht.slot.transfer.StateTransferMerge.Winner;

class StateTransferMergeTest {

    private static final int EPOCH = 7;
    private static final Member A = member("a");
    private static final Member B = member("b");
    private static final Member C = member("c");
    private static final Member JOINER = member("newcomer");
    private static final Configuration PREVIOUS = new Configuration(EPOCH, List.of(A, B, C));
    private static final List<Key> KEYS = IntStream.range(0, 6).mapToObj(i -> Key.of("key-" + i)).sorted(Key.BY_ID)
            .toList();
    private static final Key FIRST = KEYS.get(0);
    private static final Key SECOND = KEYS.get(1);
    private static final Key THIRD = KEYS.get(2);

    private final StateTransferMerge merge = new StateTransferMerge(JOINER, PREVIOUS, PREVIOUS.quorum());

    @Test
    void waitsForAQuorum() {
        assertThat(merge.add(A, page(row(FIRST, EPOCH, 1)))).isEmpty();
        assertThat(merge.add(B, page())).isPresent();
    }

    @Test
    void aMemberCountsOnceAndOneOfAnotherEpochDoesNot() {
        merge.add(A, page(row(FIRST, EPOCH, 1)));
        assertThat(merge.add(A, page())).isEmpty();
        assertThat(merge.add(JOINER, page())).isEmpty();
        assertThat(merge.add(B, page())).contains(new Merged(List.of(new Winner(row(FIRST, EPOCH, 1), A)), null));
    }

    @Test
    void theGreatestAcceptedBallotSurvives() {
        merge.add(A, page(row(FIRST, EPOCH, 1), row(SECOND, EPOCH, 5)));
        assertThat(merge.add(B, page(row(FIRST, EPOCH, 2), row(SECOND, EPOCH, 4)))).contains(new Merged(List.of(
                new Winner(row(FIRST, EPOCH, 2), B), new Winner(row(SECOND, EPOCH, 5), A)), null));
    }

    @Test
    void aStragglerOfAnOlderEpochLosesAgainstAnAbsenceAndARecordOfThisEpochDoesNot() {
        merge.add(A, page(row(FIRST, EPOCH - 1, 9), row(SECOND, EPOCH, 1)));
        assertThat(merge.add(B, page())).contains(new Merged(List.of(new Winner(row(SECOND, EPOCH, 1), A)), null));
    }

    @Test
    void aRowOfAnOlderEpochSurvivesWhenAllSourcesHoldIt() {
        merge.add(A, page(row(FIRST, EPOCH - 1, 9)));
        assertThat(merge.add(C, page(row(FIRST, EPOCH - 1, 9)))).map(Merged::winners).get().asInstanceOf(LIST)
                .hasSize(1);
    }

    @Test
    void theRangeEndsWhereTheShortestPageEnds() {
        merge.add(A, more(row(FIRST, EPOCH, 1), row(SECOND, EPOCH, 1)));
        Merged merged = merge.add(B, more(row(FIRST, EPOCH, 1), row(SECOND, EPOCH, 1), row(THIRD, EPOCH, 1)))
                .orElseThrow();
        assertThat(merged.upTo()).isEqualTo(SECOND);
        assertThat(merged.covers(SECOND)).isTrue();
        assertThat(merged.covers(THIRD)).isFalse();
        assertThat(merged.winners()).extracting(winner -> winner.row().key()).containsExactly(FIRST, SECOND);
    }

    @Test
    void aKeyThatIsCorruptSomewhereNeedsAQuorumOfTheOthers() {
        merge.add(A, new StateTransferPage(false, List.of(), List.of(FIRST), false, ClosedTimestamp.NONE));
        assertThat(merge.add(B, page(row(FIRST, EPOCH - 1, 3)))).isEmpty();
        assertThat(merge.add(C, page(row(FIRST, EPOCH - 1, 3)))).map(Merged::winners).get().asInstanceOf(LIST)
                .hasSize(1);
    }

    @Test
    void oneOfTwoMembersSufficesForAKeyCorruptAtTheOther() {
        StateTransferMerge both = new StateTransferMerge(JOINER, new Configuration(EPOCH, List.of(A, B)), 2);
        assertThat(both.add(A, page(row(FIRST, EPOCH, 1), row(SECOND, EPOCH, 1)))).isEmpty();
        assertThat(both.add(B,
                new StateTransferPage(false, List.of(row(SECOND, EPOCH, 2)), List.of(FIRST), false,
                        ClosedTimestamp.NONE)))
                .contains(new Merged(List.of(new Winner(row(FIRST, EPOCH, 1), A),
                        new Winner(row(SECOND, EPOCH, 2), B)), null));
    }

    @Test
    void afterARecoveryEverySurvivorHandsOverItsPage() {
        StateTransferMerge recovering = new StateTransferMerge(JOINER, PREVIOUS, PREVIOUS.members().size());
        assertThat(
                recovering.add(A, new StateTransferPage(false, List.of(), List.of(FIRST), false, ClosedTimestamp.NONE)))
                .isEmpty();
        assertThat(
                recovering.add(B, new StateTransferPage(false, List.of(), List.of(FIRST), false, ClosedTimestamp.NONE)))
                .isEmpty();
        assertThat(recovering.add(C, page(row(FIRST, EPOCH, 1))))
                .contains(new Merged(List.of(new Winner(row(FIRST, EPOCH, 1), C)), null));
    }

    @Test
    void oneMemberThatIsActiveAlreadyIsEnough() {
        StateTransferPage active = new StateTransferPage(true, List.of(row(FIRST, EPOCH - 3, 1)), List.of(), false,
                ClosedTimestamp.NONE);
        assertThat(merge.add(JOINER, active)).map(Merged::winners).get().asInstanceOf(LIST).hasSize(1);
    }

    @Test
    void aRowThatIsCorruptAtOneActiveMemberComesFromAnother() {
        assertThat(merge.add(A,
                new StateTransferPage(true, List.of(row(SECOND, EPOCH, 1)), List.of(FIRST), false,
                        ClosedTimestamp.NONE)))
                .isEmpty();
        StateTransferPage other = new StateTransferPage(true, List.of(row(FIRST, EPOCH - 2, 1)), List.of(SECOND), false,
                ClosedTimestamp.NONE);
        assertThat(merge.add(B, other)).contains(new Merged(List.of(
                new Winner(row(FIRST, EPOCH - 2, 1), B), new Winner(row(SECOND, EPOCH, 1), A)), null));
    }

    @Test
    void aSealedReplicaThatStaysMergesItsOwnRowsToo() {
        StateTransferMerge staying = new StateTransferMerge(A, PREVIOUS, PREVIOUS.quorum());
        staying.add(B, page(row(SECOND, EPOCH, 1)));
        assertThat(staying.add(C, page())).isEmpty();
        assertThat(staying.add(A, page(row(FIRST, EPOCH, 1), row(SECOND, EPOCH, 1))).orElseThrow().winners())
                .as("what it has itself it need not fetch")
                .containsExactly(new Winner(row(FIRST, EPOCH, 1), A), new Winner(row(SECOND, EPOCH, 1), A));
    }

    @Test
    void aRowThatIsCorruptEverywhereStaysCorruptUnlessAMemberIsNew() {
        StateTransferPage page = corrupt(FIRST, row(SECOND, EPOCH, 1));
        StateTransferMerge stuck = stuck(page, page, page);
        assertThat(stuck.keepingCorruption(List.of(A, B)))
                .contains(new Merged(List.of(new Winner(row(SECOND, EPOCH, 1), A)), null, Set.of(FIRST)));
        assertThat(stuck.keepingCorruption(List.of(A, JOINER))).isEmpty();
    }

    @Test
    void noCorruptionIsKeptWithoutEveryPageOrWithoutASealedOwnOne() {
        assertThat(stuck(corrupt(FIRST), corrupt(FIRST)).keepingCorruption(List.of(A))).isEmpty();
        assertThat(stuck(active(corrupt(FIRST)), corrupt(FIRST), corrupt(FIRST)).keepingCorruption(List.of(A)))
                .isEmpty();
    }

    @Test
    void noCorruptionIsKeptWhereOneMemberHasTheKeyOrLacksIt() {
        for (StateTransferPage intact : List.of(page(row(FIRST, EPOCH, 1)), page())) {
            assertThat(stuck(corrupt(FIRST), corrupt(FIRST), intact).keepingCorruption(List.of(A))).isEmpty();
        }
    }

    @Test
    void despiteKeptCorruptionAllThatAnActiveMemberHoldsSurvivesUpToTheShortestPage() {
        RowDigest old = row(FIRST, EPOCH - 1, 1);
        StateTransferMerge stuck = stuck(corrupt(SECOND), active(corrupt(SECOND, old, row(THIRD, EPOCH, 1))),
                new StateTransferPage(false, List.of(), List.of(SECOND), true, ClosedTimestamp.NONE));
        assertThat(stuck.keepingCorruption(List.of(A, B)))
                .contains(new Merged(List.of(new Winner(old, B)), SECOND, Set.of(SECOND)));
    }

    @Test
    void despiteKeptCorruptionEnoughSealedMembersStandInForAnActiveOne() {
        StateTransferPage sealed = corrupt(FIRST, row(SECOND, EPOCH, 1));
        StateTransferPage worse = new StateTransferPage(true, List.of(), List.of(FIRST, SECOND), false,
                ClosedTimestamp.NONE);
        assertThat(stuck(sealed, sealed, worse).keepingCorruption(PREVIOUS.members()))
                .contains(new Merged(List.of(new Winner(row(SECOND, EPOCH, 1), A)), null, Set.of(FIRST)));
        assertThat(stuck(sealed, worse, worse).keepingCorruption(PREVIOUS.members())).isEmpty();
    }

    @Test
    void aPageEndsAtACorruptKeyIfTheNextOneNeedsOtherSources() {
        RowDigest first = row(FIRST, EPOCH, 1);
        RowDigest second = row(SECOND, EPOCH, 1);
        assertThat(stuck(page(first, second), corrupt(SECOND, first), active(corrupt(FIRST, second)))
                .keepingCorruption(PREVIOUS.members())).contains(new Merged(List.of(new Winner(first, A)), FIRST));
        assertThat(stuck(page(first, second), corrupt(FIRST, second), active(corrupt(SECOND, first)))
                .keepingCorruption(PREVIOUS.members())).contains(new Merged(List.of(new Winner(first, C)), FIRST));
    }

    @Test
    void aShorterPageStillNeedsTheOwnPageAndEnoughIntactCopies() {
        RowDigest first = row(FIRST, EPOCH, 1);
        assertThat(stuck(page(first), corrupt(FIRST), active(corrupt(FIRST))).keepingCorruption(PREVIOUS.members()))
                .isEmpty();
        StateTransferMerge withoutOwn = stuck();
        withoutOwn.add(B, page(first));
        withoutOwn.add(C, page(first));
        withoutOwn.add(JOINER, active(corrupt(FIRST)));
        assertThat(withoutOwn.keepingCorruption(List.of(A, B, JOINER))).isEmpty();
    }

    /** Returns the merge on a after adding these pages from a, b and c, which must not be enough to complete it. */
    private static StateTransferMerge stuck(StateTransferPage... pages) {
        StateTransferMerge staying = new StateTransferMerge(A, PREVIOUS, PREVIOUS.half());
        for (int i = 0; i < pages.length; i++) {
            assertThat(staying.add(PREVIOUS.members().get(i), pages[i])).isEmpty();
        }
        return staying;
    }

    private static StateTransferPage corrupt(Key key, RowDigest... rows) {
        return new StateTransferPage(false, List.of(rows), List.of(key), false, ClosedTimestamp.NONE);
    }

    private static StateTransferPage active(StateTransferPage page) {
        return new StateTransferPage(true, page.rows(), page.corrupt(), page.more(), ClosedTimestamp.NONE);
    }

    private static RowDigest row(Key key, int epoch, long hlc) {
        return new RowDigest(key, new Ballot(epoch, hlc, 1));
    }

    private static StateTransferPage page(RowDigest... rows) {
        return new StateTransferPage(false, List.of(rows), List.of(), false, ClosedTimestamp.NONE);
    }

    private static StateTransferPage more(RowDigest... rows) {
        return new StateTransferPage(false, List.of(rows), List.of(), true, ClosedTimestamp.NONE);
    }

    private static Member member(String name) {
        return new Member(Id.ofNode("c", name), new DiskId(1, 1));
    }
}
