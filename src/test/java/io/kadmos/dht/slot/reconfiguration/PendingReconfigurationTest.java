package io.kadmos.dht.slot.reconfiguration;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;

class PendingReconfigurationTest {

    private static final Duration TICK = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration BEGIN = Duration.ofSeconds(100);
    private static final List<Member> PRESENT = members("a", "b", "c");

    private final PendingReconfiguration wish = new PendingReconfiguration(TICK);

    @Test
    void theMembersHaveTheirTurnsOneTickApart() {
        wish.change(members("a", "b", "d"), BEGIN);
        assertThat(secondsUntilTheTurns(Set.of())).containsExactly(1, 6, 11);
    }

    @Test
    void nobodyWaitsForASuspectMember() {
        wish.change(members("a", "b", "d"), BEGIN);
        assertThat(secondsUntilTheTurns(Set.of(PRESENT.getFirst()))).containsExactly(1, 1, 6);
    }

    @Test
    void restartsOnlyWhenTheWantedMembersChange() {
        assertThat(wish.change(members("a", "b", "d"), BEGIN.minusSeconds(3))).isTrue();
        assertThat(wish.change(members("a", "b", "d"), BEGIN)).isFalse();
        assertThat(secondsUntilTheTurns(Set.of())).containsExactly(0, 3, 8);
        assertThat(wish.change(members("a", "b", "e"), BEGIN)).isTrue();
        assertThat(secondsUntilTheTurns(Set.of())).containsExactly(1, 6, 11);
    }

    @Test
    void pausesLongerAfterEachFailureUpToABound() {
        wish.change(members("a", "b", "d"), BEGIN.minusSeconds(60));
        for (int ticks : new int[]{2, 4, 8, 16, 16}) {
            wish.failed(BEGIN);
            assertThat(secondsUntilTheTurns(Set.of())).containsOnly(5 * ticks);
        }
    }

    private List<Integer> secondsUntilTheTurns(Set<Member> suspects) {
        return PRESENT.stream().map(member -> IntStream.range(0, 1_000)
                .filter(second -> wish.isTurnOf(member, PRESENT, suspects::contains, TIMEOUT,
                        BEGIN.plusSeconds(second)))
                .findFirst().orElseThrow()).toList();
    }

    private static List<Member> members(String... names) {
        return List.of(names).stream().map(name -> new Member(Id.ofNode("c", name), new DiskId(1, name.charAt(0))))
                .toList();
    }
}
