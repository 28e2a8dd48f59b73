package io.kadmos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class StopQueueTest {

    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final Duration HOUR = Duration.ofHours(1);
    private static final StatefulSet SET = StatefulSet.parse(PodList.STATEFUL_SET);

    private final PodList pods = new PodList().running("k-0", "k-1", "k-2");

    @Test
    void podsTakeTurnsByDeletionTimeAndThenByOrdinal() {
        pods.deleted("k-2", NOW, HOUR.multipliedBy(2), "true").deleted("k-1", NOW.plusSeconds(1))
                .deleted("k-0", NOW.plusSeconds(1));

        assertThat(leavingFor(2)).isEmpty();
        assertThat(leavingFor(0)).containsExactly("k-2");
        assertThat(leavingFor(1)).containsExactly("k-0", "k-2");
    }

    @Test
    void aLaterPodThatWillNotWaitCountsAsLeaving() {
        pods.deleted("k-0", NOW).deleted("k-1", NOW.plusSeconds(1), HOUR, "false")
                .deleted("k-2", NOW.plusSeconds(1), Duration.ofSeconds(30), "true");

        assertThat(leavingFor(0)).containsExactly("k-1", "k-2");
        assertThat(turnOf(1, SET)).isInstanceOf(StopTurn.Immediate.class);
    }

    @Test
    void missingAndScaledAwayPodsCountAsLeavingButOtherNodesDoNot() {
        pods.deleted("k-0", NOW).deleted("k-3", NOW.plusSeconds(1));
        StopTurn.Queued turn = (StopTurn.Queued) turnOf(0, SET);

        assertThat(Stream.of("k-1", "k-3", "k-4", "other-1", "laptop").filter(turn::isLeaving))
                .containsExactly("k-3", "k-4");
        assertThat(turn.deadline()).isEqualTo(NOW.plus(HOUR).minusSeconds(20));
    }

    @Test
    void aPodThatIsNotBeingDeletedDoesNotWait() {
        assertThat(turnOf(0, SET)).isInstanceOf(StopTurn.Immediate.class);
    }

    @Test
    void aPodDoesNotWaitForAPodWhoseCreationItBlocks() {
        StatefulSet ordered = new StatefulSet(4, 0, false, true, true, "");
        pods.deleted("k-1", NOW);

        assertThat(turnOf(1, ordered)).isInstanceOf(StopTurn.Immediate.class);
        pods.running("k-3");
        assertThat(turnOf(1, ordered)).isInstanceOf(StopTurn.Queued.class);
    }

    @ParameterizedTest
    @CsvSource({"3, 2, false, true, true", "2, 0, false, true, false", "1, 0, false, true, false",
            "0, 0, false, true, false", "3, 0, true, true, false", "3, 3, false, true, false",
            "3, 0, false, false, false"})
    void onlyAPodThatReturnsToThreeOrMoreMayWait(int replicas, int ordinal, boolean isBeingDeleted,
            boolean hasSafeStop, boolean mayWait) {
        StatefulSet set = new StatefulSet(replicas, 0, isBeingDeleted, false, hasSafeStop, "");

        assertThat(set.reasonNotToWait(new Pod("k", ordinal)).isEmpty()).isEqualTo(mayWait);
    }

    @ParameterizedTest
    @ValueSource(strings = {"nonsense", "{}", "{\"kind\": \"Status\"}",
            "{\"kind\": \"PodList\", \"items\": [{\"metadata\": {\"name\": \"k-0\", \"deletionTimestamp\": \"x\"}}]}"})
    void rejectsAnInvalidList(String json) {
        assertThatThrownBy(() -> StopQueue.parse(json)).isInstanceOf(IllegalArgumentException.class);
    }

    private StopTurn turnOf(int ordinal, StatefulSet set) {
        return StopQueue.parse(pods.json()).turnOf(new Pod("k", ordinal), set, NOW);
    }

    private List<String> leavingFor(int ordinal) {
        StopTurn.Queued turn = (StopTurn.Queued) turnOf(ordinal, SET);
        return Stream.of("k-0", "k-1", "k-2").filter(name -> !name.equals("k-" + ordinal)).filter(turn::isLeaving)
                .toList();
    }
}
