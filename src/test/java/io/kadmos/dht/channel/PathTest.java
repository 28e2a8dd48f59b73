package io.kadmos.dht.channel;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PathTest {

    private static final long TIMEOUT_NANOS = RoundTripEstimator.START_NANOS;

    private final Path path = new Path();

    /** Otherwise, a window that grew on a lightly used path would need many halvings before the sender slows down. */
    @Test
    void doesNotWidenAWindowThatIsNotUsed() {
        for (int part = 0; part < 1_000; part++) {
            assertThat(path.hasCapacity(1)).isTrue();
            path.arrive(path.send());
        }
        assertThat(path.hasCapacity(CongestionWindow.FIRST_PARTS)).isFalse();
    }

    @Test
    void halvesTheWindowOnceForLossesInOneFlight() {
        widen(40);
        long first = path.send();
        long second = path.send();
        path.lose(first, TIMEOUT_NANOS);
        path.lose(second, TIMEOUT_NANOS);
        assertThat(path.hasCapacity(19)).isTrue();
        path.lose(path.send(), TIMEOUT_NANOS);
        assertThat(path.hasCapacity(10)).isFalse();
    }

    @Test
    void waitsLongerForPartsThatWereNotOvertaken() {
        long first = path.send();
        long second = path.send();
        long third = path.send();
        path.sample(1_000_000);
        path.arrive(second);
        assertThat(path.waitLimitNanos(first, path.timeoutNanos())).isLessThan(path.timeoutNanos());
        assertThat(path.waitLimitNanos(third, path.timeoutNanos())).isEqualTo(path.timeoutNanos());
    }

    @Test
    void recoversInOneRoundTripFromAPauseButNotFromALoss() {
        widen(40);
        path.lose(path.send(), TIMEOUT_NANOS);
        roundTrip(20);
        assertThat(path.hasCapacity(39)).isTrue();
        long overtaken = path.send();
        path.arrive(path.send());
        path.lose(overtaken, TIMEOUT_NANOS);
        roundTrip(28);
        assertThat(path.hasCapacity(29)).isFalse();
    }

    @Test
    void allowsMorePartsOnceTheRouteHasBecomeLonger() {
        widen(500);
        path.sample(100_000);
        path.sample(10_000_000);
        assertThat(path.hasCapacity(200)).isFalse();
        path.age(Duration.ofSeconds(11).toNanos());
        assertThat(path.hasCapacity(1)).isFalse();
        assertThat(path.hasCapacity(0)).isTrue();
        path.sample(10_000_000);
        assertThat(path.hasCapacity(200)).isTrue();
    }

    private void roundTrip(int parts) {
        assertThat(path.hasCapacity(parts)).isFalse();
        for (int i = 0; i < parts; i++) {
            path.arrive(path.send());
        }
    }

    private void widen(int parts) {
        path.sample(10_000_000);
        while (!path.hasCapacity(parts - 1)) {
            path.hasCapacity(parts);
            path.arrive(path.send());
        }
    }
}
