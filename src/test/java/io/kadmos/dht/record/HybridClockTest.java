package io.kadmos.dht.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HybridClockTest {

    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00.123Z");

    private HybridClock clock = new HybridClock(0);

    @Test
    void followsTheWallClock() {
        assertThat(HybridClock.time(clock.tick(NOW))).isEqualTo(NOW);
        assertThat(HybridClock.time(clock.tick(NOW.plusMillis(1)))).isEqualTo(NOW.plusMillis(1));
    }

    @Test
    void increasesStrictlyEvenWhenTheWallClockFalls() {
        long first = clock.tick(NOW);
        long second = clock.tick(NOW);
        long third = clock.tick(NOW.minus(Duration.ofHours(1)));
        assertThat(first).isLessThan(second);
        assertThat(second).isLessThan(third);
    }

    @Test
    void continuesAboveWhatItHasSeen() {
        clock.tick(NOW);
        long ahead = HybridClock.at(NOW.plusSeconds(5));
        clock.observe(ahead);
        assertThat(clock.tick(NOW)).isEqualTo(ahead + 1);
        clock.observe(0);
        assertThat(clock.latest()).isEqualTo(ahead + 1);
    }

    @Test
    void aFullCounterCarriesIntoTheMilliseconds() {
        clock.tick(NOW);
        clock.observe(HybridClock.at(NOW) + 0xffff);
        assertThat(HybridClock.time(clock.tick(NOW))).isEqualTo(NOW.plusMillis(1));
    }

    @Test
    void refusesATimestampTooFarAheadOfTheTime() {
        clock.tick(NOW);
        long furthest = HybridClock.at(NOW.plus(HybridClock.MAX_LEAD));
        assertThat(clock.observe(furthest)).isTrue();
        assertThat(clock.observe(furthest + (1 << 16))).isFalse();
        assertThat(clock.latest()).isEqualTo(furthest);
    }

    @Test
    void smallLeapsDoNotAccumulateBeyondTheLimit() {
        clock.tick(NOW);
        for (int leap = 1; leap <= 10; leap++) {
            clock.observe(HybridClock.at(NOW.plus(HybridClock.MAX_LEAD.multipliedBy(leap))));
            clock.tick(NOW);
        }
        assertThat(HybridClock.time(clock.latest())).isEqualTo(NOW.plus(HybridClock.MAX_LEAD));
    }

    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE, Long.MIN_VALUE + 1, -1, 1L << 61, 1L << 62, Long.MAX_VALUE})
    void rejectsInvalidTimestamps(long reading) {
        clock.tick(NOW);
        assertThat(clock.observe(reading)).isFalse();
        assertThat(clock.reaches(reading)).isFalse();
        assertThat(HybridClock.time(clock.tick(NOW))).isEqualTo(NOW);
    }

    @Test
    void acceptsATimestampThatMostPeersHaveReached() {
        long far = HybridClock.at(NOW.plus(Duration.ofDays(3_650)));
        clock = new HybridClock(0, () -> new Evidence(Optional.of(NOW), far));
        assertThat(clock.observe(far)).isTrue();
        assertThat(clock.tick(NOW)).isEqualTo(far + 1);
    }

    @Test
    void allowsTheSameLeadOverPeersAsOverTheWallClock() {
        long far = HybridClock.at(NOW.plus(Duration.ofDays(3_650)));
        clock = new HybridClock(0, () -> new Evidence(Optional.of(NOW), far));
        long furthest = far + HybridClock.span(HybridClock.MAX_LEAD);
        assertThat(clock.observe(furthest)).isTrue();
        assertThat(clock.observe(furthest + 1)).isFalse();
    }

    @Test
    void learnsTheTimeOfTheClusterWhenItHearsOfIt() {
        clock = new HybridClock(0, () -> new Evidence(Optional.of(NOW), 0));
        assertThat(clock.observe(HybridClock.at(NOW))).isTrue();
    }

    @Test
    void continuesWhereItWasHoweverFarAheadThatIs() {
        clock.tick(NOW);
        long own = HybridClock.at(NOW.plus(HybridClock.MAX_LEAD.multipliedBy(2)));
        clock.resume(own);
        assertThat(clock.reaches(own)).isTrue();
        assertThat(clock.reaches(own + 1)).isFalse();
    }

    @Test
    void keepsCountingWithoutATrustedTime() {
        long floor = HybridClock.at(NOW);
        HybridClock started = new HybridClock(floor, () -> new Evidence(Optional.empty(), 0));
        assertThat(started.tick(NOW.plusSeconds(9))).isEqualTo(floor + 1);
        assertThat(started.tick(NOW.plus(Duration.ofDays(3_650)))).isEqualTo(floor + 2);
    }

    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE, -1, 0, 1L << 61, 1L << 62, Long.MAX_VALUE})
    void risesFromWhateverADiskHolds(long floor) {
        HybridClock started = new HybridClock(floor);
        long first = started.tick(Instant.MAX);
        assertThat(first).isPositive();
        assertThat(started.tick(Instant.MIN)).isEqualTo(first + 1);
    }

    @Test
    void anInstantBeyondAllClocksIsTheNearestTimestamp() {
        assertThat(HybridClock.at(Instant.MIN)).isZero();
        assertThat(HybridClock.at(Instant.MAX)).isEqualTo(HybridClock.MAX_ADOPTED);
    }

    @Test
    void aTimestampHasSixtyTwoBits() {
        assertThat(List.of(0L, (1L << 62) - 1)).allMatch(HybridClock::isReading);
        assertThat(List.of(-1L, 1L << 62)).noneMatch(HybridClock::isReading);
    }

    @Test
    void outrunsAnotherClockOnlyIfItIsTooFarAheadOfTheTimeToo() {
        clock = new HybridClock(0, () -> new Evidence(Optional.of(NOW), 0));
        clock.resume(HybridClock.at(NOW.plus(HybridClock.MAX_LEAD)));
        assertThat(clock.outruns(0)).isFalse();
        clock.tick(NOW);
        assertThat(clock.outruns(0)).isTrue();
    }

    private record Evidence(Optional<Instant> time, long shown) implements HybridClock.Evidence {}
}
