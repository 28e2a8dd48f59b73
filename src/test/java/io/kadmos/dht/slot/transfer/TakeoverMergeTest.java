package io.kadmos.dht.slot.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Response.TakeoverPage;
import io.kadmos.dht.message.RowDigest;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Cutoff;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.slot.transfer.TakeoverMerge.Merged;
import io.kadmos.dht.slot.transfer.TakeoverMerge.Winner;

class TakeoverMergeTest {

    private static final int EPOCH = 7;
    private static final Member A = member("a");
    private static final Member B = member("b");
    private static final Member C = member("c");
    private static final Member NEWCOMER = member("newcomer");
    private static final Configuration PREVIOUS = new Configuration(EPOCH, List.of(A, B, C));
    private static final List<Key> KEYS = IntStream.range(0, 6).mapToObj(i -> Key.of("key-" + i)).sorted(Key.BY_ID)
            .toList();
    private static final Key FIRST = KEYS.get(0);
    private static final Key SECOND = KEYS.get(1);
    private static final Key THIRD = KEYS.get(2);

    private final TakeoverMerge merge = new TakeoverMerge(NEWCOMER, PREVIOUS, PREVIOUS.quorum());

    @Test
    void waitsForAQuorum() {
        assertThat(merge.add(A, page(row(FIRST, EPOCH, 1)))).isEmpty();
        assertThat(merge.add(B, page())).isPresent();
    }

    @Test
    void aMemberCountsOnceAndOneOfAnotherEpochDoesNot() {
        merge.add(A, page(row(FIRST, EPOCH, 1)));
        assertThat(merge.add(A, page())).isEmpty();
        assertThat(merge.add(NEWCOMER, page())).isEmpty();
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
    void whatAllHoldSinceAnOlderEpochSurvives() {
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
    void aKeyThatIsDamagedSomewhereNeedsAQuorumOfTheOthers() {
        merge.add(A, new TakeoverPage(false, List.of(), List.of(FIRST), false, Cutoff.NONE));
        assertThat(merge.add(B, page(row(FIRST, EPOCH - 1, 3)))).isEmpty();
        assertThat(merge.add(C, page(row(FIRST, EPOCH - 1, 3)))).map(Merged::winners).get().asInstanceOf(LIST)
                .hasSize(1);
    }

    @Test
    void ofTwoMembersOneIsEnoughForWhatIsDamagedAtTheOther() {
        TakeoverMerge both = new TakeoverMerge(NEWCOMER, new Configuration(EPOCH, List.of(A, B)), 2);
        assertThat(both.add(A, page(row(FIRST, EPOCH, 1), row(SECOND, EPOCH, 1)))).isEmpty();
        assertThat(both.add(B,
                new TakeoverPage(false, List.of(row(SECOND, EPOCH, 2)), List.of(FIRST), false, Cutoff.NONE)))
                .contains(new Merged(List.of(new Winner(row(FIRST, EPOCH, 1), A),
                        new Winner(row(SECOND, EPOCH, 2), B)), null));
    }

    @Test
    void behindARecoveryEverySurvivorHandsOverItsPage() {
        TakeoverMerge recovering = new TakeoverMerge(NEWCOMER, PREVIOUS, PREVIOUS.members().size());
        assertThat(recovering.add(A, new TakeoverPage(false, List.of(), List.of(FIRST), false, Cutoff.NONE))).isEmpty();
        assertThat(recovering.add(B, new TakeoverPage(false, List.of(), List.of(FIRST), false, Cutoff.NONE))).isEmpty();
        assertThat(recovering.add(C, page(row(FIRST, EPOCH, 1))))
                .contains(new Merged(List.of(new Winner(row(FIRST, EPOCH, 1), C)), null));
    }

    @Test
    void oneMemberThatIsActiveAlreadyIsEnough() {
        TakeoverPage active = new TakeoverPage(true, List.of(row(FIRST, EPOCH - 3, 1)), List.of(), false, Cutoff.NONE);
        assertThat(merge.add(NEWCOMER, active)).map(Merged::winners).get().asInstanceOf(LIST).hasSize(1);
    }

    @Test
    void whatIsDamagedAtOneActiveMemberIsTakenFromAnother() {
        assertThat(merge.add(A,
                new TakeoverPage(true, List.of(row(SECOND, EPOCH, 1)), List.of(FIRST), false, Cutoff.NONE)))
                .isEmpty();
        TakeoverPage other = new TakeoverPage(true, List.of(row(FIRST, EPOCH - 2, 1)), List.of(SECOND), false,
                Cutoff.NONE);
        assertThat(merge.add(B, other)).contains(new Merged(List.of(
                new Winner(row(FIRST, EPOCH - 2, 1), B), new Winner(row(SECOND, EPOCH, 1), A)), null));
    }

    @Test
    void aSealedReplicaThatStaysMergesItsOwnRowsToo() {
        TakeoverMerge staying = new TakeoverMerge(A, PREVIOUS, PREVIOUS.quorum());
        staying.add(B, page(row(SECOND, EPOCH, 1)));
        assertThat(staying.add(C, page())).isEmpty();
        assertThat(staying.add(A, page(row(FIRST, EPOCH, 1), row(SECOND, EPOCH, 1))).orElseThrow().winners())
                .as("what it has itself it need not fetch")
                .containsExactly(new Winner(row(FIRST, EPOCH, 1), A), new Winner(row(SECOND, EPOCH, 1), A));
    }

    @Test
    void whatNobodyCanReadStaysDamagedUnlessAMemberIsNew() {
        TakeoverPage page = damaged(FIRST, row(SECOND, EPOCH, 1));
        TakeoverMerge stuck = stuck(page, page, page);
        assertThat(stuck.keepingDamage(List.of(A, B)))
                .contains(new Merged(List.of(new Winner(row(SECOND, EPOCH, 1), A)), null, Set.of(FIRST)));
        assertThat(stuck.keepingDamage(List.of(A, NEWCOMER))).isEmpty();
    }

    @Test
    void noDamageIsKeptWithoutEveryPageOrWithoutASealedOwnOne() {
        assertThat(stuck(damaged(FIRST), damaged(FIRST)).keepingDamage(List.of(A))).isEmpty();
        assertThat(stuck(active(damaged(FIRST)), damaged(FIRST), damaged(FIRST)).keepingDamage(List.of(A))).isEmpty();
    }

    @Test
    void noDamageIsKeptWhereOneMemberHasTheKeyOrLacksIt() {
        for (TakeoverPage sound : List.of(page(row(FIRST, EPOCH, 1)), page())) {
            assertThat(stuck(damaged(FIRST), damaged(FIRST), sound).keepingDamage(List.of(A))).isEmpty();
        }
    }

    @Test
    void besideKeptDamageAllThatAnActiveMemberHoldsSurvivesUpToTheShortestPage() {
        RowDigest old = row(FIRST, EPOCH - 1, 1);
        TakeoverMerge stuck = stuck(damaged(SECOND), active(damaged(SECOND, old, row(THIRD, EPOCH, 1))),
                new TakeoverPage(false, List.of(), List.of(SECOND), true, Cutoff.NONE));
        assertThat(stuck.keepingDamage(List.of(A, B)))
                .contains(new Merged(List.of(new Winner(old, B)), SECOND, Set.of(SECOND)));
    }

    @Test
    void besideKeptDamageEnoughSealedMembersStandInForAnActiveOne() {
        TakeoverPage sealed = damaged(FIRST, row(SECOND, EPOCH, 1));
        TakeoverPage worse = new TakeoverPage(true, List.of(), List.of(FIRST, SECOND), false, Cutoff.NONE);
        assertThat(stuck(sealed, sealed, worse).keepingDamage(PREVIOUS.members()))
                .contains(new Merged(List.of(new Winner(row(SECOND, EPOCH, 1), A)), null, Set.of(FIRST)));
        assertThat(stuck(sealed, worse, worse).keepingDamage(PREVIOUS.members())).isEmpty();
    }

    /** Returns the merge on a after adding these pages from a, b and c, which must not be enough to complete it. */
    private static TakeoverMerge stuck(TakeoverPage... pages) {
        TakeoverMerge staying = new TakeoverMerge(A, PREVIOUS, PREVIOUS.half());
        for (int i = 0; i < pages.length; i++) {
            assertThat(staying.add(PREVIOUS.members().get(i), pages[i])).isEmpty();
        }
        return staying;
    }

    private static TakeoverPage damaged(Key key, RowDigest... rows) {
        return new TakeoverPage(false, List.of(rows), List.of(key), false, Cutoff.NONE);
    }

    private static TakeoverPage active(TakeoverPage page) {
        return new TakeoverPage(true, page.rows(), page.damaged(), page.more(), Cutoff.NONE);
    }

    private static RowDigest row(Key key, int epoch, long hlc) {
        return new RowDigest(key, new Ballot(epoch, hlc, 1));
    }

    private static TakeoverPage page(RowDigest... rows) {
        return new TakeoverPage(false, List.of(rows), List.of(), false, Cutoff.NONE);
    }

    private static TakeoverPage more(RowDigest... rows) {
        return new TakeoverPage(false, List.of(rows), List.of(), true, Cutoff.NONE);
    }

    private static Member member(String name) {
        return new Member(Id.ofNode("c", name), new DiskId(1, 1));
    }
}
