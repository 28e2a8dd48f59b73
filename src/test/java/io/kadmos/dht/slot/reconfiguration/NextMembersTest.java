package io.kadmos.dht.slot.reconfiguration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.slot.reconfiguration.NextMembers.Condition;

class NextMembersTest {

    /** Members with node IDs 1, 2, 3 and so on. A smaller ID is closer to the all-zero ID. */
    private static final Member A = member(1, 1);
    private static final Member B = member(2, 1);
    private static final Member C = member(3, 1);
    private static final Member D = member(4, 1);

    private final Map<Member, Condition> nodes = new HashMap<>();

    @Test
    void theNearestNodesStay() {
        ready(A, B, C, D);
        assertThat(after(A, B, C)).isEmpty();
    }

    @Test
    void aNearerNodeTakesThePlaceOfTheFarthestMember() {
        ready(A, B, C, D);
        assertThat(after(B, C, D)).contains(List.of(A, B, C));
    }

    @Test
    void oneMemberIsReplacedAtATime() {
        Member nearest = member(0, 1);
        ready(nearest, A, B, C, D);
        assertThat(after(B, C, D)).contains(List.of(nearest, B, C));
    }

    @Test
    void anUnderReplicatedSlotAddsANodeWithoutRemovingOne() {
        ready(A, B);
        assertThat(after(B)).contains(List.of(A, B));
        ready(C, D);
        assertThat(after(C, D)).contains(List.of(A, C, D));
        nodes.put(D, Condition.LEAVING);
        assertThat(after(C, D)).as("but one that wants to leave goes").contains(List.of(A, C));
    }

    @Test
    void aDrainingMemberIsReplacedAtOnceAndLeavesWithoutReplacementIfNeedBe() {
        ready(A, B, D);
        nodes.put(C, Condition.LEAVING);
        assertThat(after(A, B, C)).contains(List.of(A, B, D));
        nodes.remove(D);
        assertThat(after(A, B, C)).contains(List.of(A, B));
        nodes.put(C, Condition.GONE);
        assertThat(after(A, B, C)).contains(List.of(A, B));
    }

    @Test
    void theLastMemberStaysEvenIfItWantsToLeave() {
        nodes.put(A, Condition.LEAVING);
        assertThat(after(A)).isEmpty();
    }

    @Test
    void silenceReplacesAMemberButShrinksNothing() {
        ready(A, B);
        nodes.put(C, Condition.LOST);
        assertThat(after(A, B, C)).isEmpty();
        ready(D);
        assertThat(after(A, B, C)).contains(List.of(A, B, D));
    }

    @Test
    void aMemberThatIsSilentForAMomentKeepsItsPlace() {
        ready(A, B, D);
        nodes.put(C, Condition.SUSPECT);
        assertThat(after(A, B, C)).isEmpty();
    }

    @Test
    void nothingIsBuiltOnAMemberThatMayBeDead() {
        ready(A, C, D);
        nodes.put(B, Condition.SUSPECT);
        assertThat(after(B, C, D)).isEmpty();
        Member nearest = member(0, 1);
        Member farthest = member(5, 1);
        ready(nearest, farthest);
        assertThat(
                new NextMembers(5, nodes, Set.of()).after(configuration(A, B, C, D, farthest), Id.ZERO.nearestFirst()))
                .as("not even where a quorum is alive").isEmpty();
    }

    @Test
    void theSameNodeWithAnotherDiskIsAnotherMember() {
        Member replaced = member(3, 2);
        ready(A, B, replaced);
        nodes.put(C, Condition.LOST);
        assertThat(after(A, B, C)).contains(List.of(A, B, replaced));
    }

    @Test
    void aMemberThatIsUnknownCountsAsSilent() {
        ready(A, B, D);
        assertThat(after(A, B, C)).isEmpty();
    }

    @Test
    void replacesALostMemberBeforeADrainingOne() {
        ready(A, D);
        nodes.put(B, Condition.LEAVING);
        nodes.put(C, Condition.LOST);
        assertThat(after(A, B, C)).contains(List.of(A, B, D));
    }

    @Test
    void besideAMemberThatLeavesASilentOneIsReplacedFirstAndAtOnce() {
        ready(A, D);
        nodes.put(B, Condition.SUSPECT);
        nodes.put(C, Condition.LEAVING);
        assertThat(after(A, B, C)).contains(List.of(A, C, D));
        nodes.remove(D);
        assertThat(after(A, B, C)).as("A alone is no majority of A and B").isEmpty();
        nodes.put(B, Condition.LOST);
        assertThat(after(A, B, C)).contains(List.of(A, C));
        assertThat(after(A, C)).contains(List.of(A));
    }

    @Test
    void aMemberThatHasGoneIsNotReliedOn() {
        ready(A, D);
        nodes.put(B, Condition.GONE);
        nodes.put(C, Condition.GONE);
        assertThat(after(A, B, C)).isEmpty();
        ready(C);
        assertThat(after(A, B, C)).contains(List.of(A, C, D));
    }

    @Test
    void theLastOfSeveralCopiesIsReplacedByWayOfAnEpochWithBoth() {
        ready(A);
        nodes.put(B, Condition.LEAVING);
        assertThat(after(B)).contains(List.of(A, B));
        assertThat(after(A, B)).contains(List.of(A));
        assertThat(new NextMembers(1, nodes, Set.of()).after(configuration(B), Id.ZERO.nearestFirst()))
                .contains(List.of(A));
    }

    @Test
    void theSameMembersBeginANewEpochOnlyIfAllOfThemAreActive() {
        ready(A, B, C);
        assertThat(new NextMembers(3, nodes, Set.of()).again(configuration(A, B, C))).contains(List.of(A, B, C));
        nodes.put(C, Condition.SUSPECT);
        assertThat(new NextMembers(3, nodes, Set.of()).again(configuration(A, B, C))).isEmpty();
    }

    private void ready(Member... members) {
        List.of(members).forEach(member -> nodes.put(member, Condition.READY));
    }

    private Optional<List<Member>> after(Member... members) {
        return new NextMembers(3, nodes, Set.of()).after(configuration(members), Id.ZERO.nearestFirst());
    }

    private static Configuration configuration(Member... members) {
        return new Configuration(7, List.of(members));
    }

    private static Member member(int node, int disk) {
        return new Member(new Id(0, 0, node), new DiskId(disk, disk));
    }
}
