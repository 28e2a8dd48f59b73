package io.kadmos.dht.membership.clock;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.peer.Moment;

class SkewTest {

    @Test
    void twoNodesCannotDetermineWhoseClockIsWrong() {
        assertThat(Skew.of(List.of(60_000L))).isEqualTo(new Skew(Duration.ZERO, Skew.Level.FINE));
    }

    @Test
    void theMedianOfThreeIsRight() {
        assertThat(Skew.of(List.of(700L, 720L))).isEqualTo(new Skew(Duration.ofMillis(-700), Skew.Level.ALARM));
        assertThat(Skew.of(List.of(-20_000L, -20_000L)))
                .isEqualTo(new Skew(Duration.ofSeconds(20), Skew.Level.UNREADY));
        assertThat(Skew.of(List.of(0L, 90_000L)).level()).isEqualTo(Skew.Level.FINE);
    }

    @Test
    void aResponseWasWrittenHalfARoundTripAgo() {
        ClockOffsets offsets = new ClockOffsets(ClockOffsets.MAX_ROUND_TRIP);
        Moment received = new Moment(Duration.ofSeconds(3), Instant.ofEpochMilli(10_000));
        for (int node = 1; node <= 2; node++) {
            offsets.measured(new Id(node, 0, 0), 11_950, Duration.ofMillis(100), received.uptime());
        }
        assertThat(offsets.skew(received).offset()).isEqualTo(Duration.ofSeconds(-2));
    }

    @Test
    void ignoresSamplesWithALongRoundTrip() {
        ClockOffsets offsets = new ClockOffsets(ClockOffsets.MAX_ROUND_TRIP);
        for (int node = 1; node <= 2; node++) {
            offsets.measured(new Id(node, 0, 0), 99_000, Duration.ofSeconds(1), Duration.ZERO);
        }
        assertThat(offsets.skew(new Moment(Duration.ZERO, Instant.EPOCH)).level()).isEqualTo(Skew.Level.FINE);
    }
}
