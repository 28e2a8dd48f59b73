package io.kadmos.cli.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

import io.kadmos.cli.sync.SyncSide.State;

final class SettlingTest {

    private final Settling settling = new Settling();

    /** A state of so many names, which all have one version. */
    private static State state(int names, int version) {
        State state = new State();
        IntStream.range(0, names).forEach(i -> state.items().put("n" + i, new FileItem(Path.of(""), 0, "v" + version)));
        return state;
    }

    private boolean isApplied(State state, int beganMillis, int endedMillis) {
        return settling.waitAfter(state, Duration.ofMillis(beganMillis), Duration.ofMillis(endedMillis)).isZero();
    }

    /** Reads every 100 ms, and returns the time of the first state that is applied. */
    private int firstApplied(IntFunction<State> atMillis) {
        return IntStream.range(0, 600).map(i -> i * 100).filter(time -> isApplied(atMillis.apply(time), time, time))
                .findFirst().orElseThrow();
    }

    @Test
    void appliesAStateThatHasLastedLongerThanASecond() {
        assertThat(firstApplied(time -> state(1, Math.min(time, 500)))).isEqualTo(1_700);
        assertThat(isApplied(state(1, 500), 60_000, 60_000)).isTrue();
        assertThat(isApplied(state(1, 501), 120_000, 120_000)).isFalse();
    }

    @Test
    void appliesSteadyChangesAfterTenSeconds() {
        assertThat(firstApplied(time -> state(1 + time / 100, time))).isEqualTo(10_000);
        settling.applied();
        assertThat(isApplied(state(200, 1), 10_100, 10_100)).isFalse();
    }

    @Test
    void waitsForTheEndOfADeletionThatPausesForASecond() {
        assertThat(firstApplied(time -> state(Math.max(0, 15 - time / 1_000), 0))).isEqualTo(16_200);
    }

    @Test
    void appliesAWholeStateIfDeletionsAndRevertsAlternate() {
        assertThat(firstApplied(time -> state(25 - time % 700 / 100, time / 700))).isEqualTo(10_500);
    }

    @Test
    void appliesAStateAfterTwentySecondsIfKeysKeepVanishing() {
        assertThat(firstApplied(time -> state(600 - time / 100, 0))).isEqualTo(20_000);
    }

    @Test
    void countsNeitherAnOutageNorASlowReadAsWaiting() {
        assertThat(isApplied(state(25, 0), 0, 0)).isFalse();
        assertThat(isApplied(state(10, 0), 100, 60_000)).isFalse();
        assertThat(isApplied(state(10, 0), 60_100, 62_000)).isFalse();
        assertThat(isApplied(state(10, 0), 62_100, 64_000)).isTrue();
    }

    @Test
    void appliesSteadyChangesThatAreReadSlowly() {
        assertThat(IntStream.range(0, 10)).anyMatch(i -> isApplied(state(1, i / 2), i * 1_500, i * 1_500 + 1_400));
    }
}
