package io.kadmos.http.tomcat;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PauseDetectorTest {

    private long nanos = Long.MAX_VALUE - Duration.ofSeconds(10).toNanos(); // the monotonic clock may wrap around
    private long millis;
    private final PauseDetector detector = new PauseDetector(() -> nanos, () -> millis);

    @ParameterizedTest
    @CsvSource({"30, 30", "0, 30", "30, 0", "960, 960", "0, 960"})
    void refusesForEightSecondsAfterALongPauseOnEitherClock(int monotonicSeconds, int wallSeconds) {
        run(Duration.ofSeconds(1));
        long running = nanos;
        assertThat(detector.isAbandoned(running)).isFalse();

        pass(Duration.ofSeconds(monotonicSeconds), Duration.ofSeconds(wallSeconds));
        long beforeTheTick = nanos;
        assertThat(detector.isAbandoned(beforeTheTick)).isTrue();
        run(Duration.ofSeconds(8));
        long late = nanos;
        assertThat(detector.isAbandoned(late)).isTrue();

        run(Duration.ofSeconds(1));
        assertThat(detector.isAbandoned(nanos)).isFalse();
        run(Duration.ofMinutes(1));
        assertThat(List.of(running, beforeTheTick, late)).allMatch(detector::isAbandoned);
    }

    @Test
    void acceptsEveryRequestAfterRepeatedShorterPausesOrAClockThatIsSetBack() {
        long first = nanos;
        for (int i = 0; i < 10; i++) {
            pass(Duration.ofSeconds(29), i == 5 ? Duration.ofHours(-1) : Duration.ofSeconds(29));
            assertThat(detector.isAbandoned(first)).isFalse();
            detector.tick();
        }
    }

    @Test
    void aFurtherShortPauseDoesNotUseUpTheRefusal() {
        pass(Duration.ofMinutes(1), Duration.ofMinutes(1));
        run(Duration.ofSeconds(1));
        pass(Duration.ofSeconds(20), Duration.ofSeconds(20));
        run(Duration.ofSeconds(1));
        assertThat(detector.isAbandoned(nanos)).isTrue();
    }

    private void run(Duration time) {
        for (long left = time.dividedBy(PauseDetector.TICK); left > 0; left--) {
            pass(PauseDetector.TICK, PauseDetector.TICK);
            detector.tick();
        }
    }

    private void pass(Duration monotonic, Duration wall) {
        nanos += monotonic.toNanos();
        millis += wall.toMillis();
    }
}
