package io.kadmos.dht.register.coordinator.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.runtime.FakeLoop;

/** Tests that either clock can make a request too old for a lookup to settle it (protocol.md R12). */
class RequestAgeTest {

    private Instant wallTime = FakeLoop.NOW;

    @ParameterizedTest
    @CsvSource({"59, 59, true", "60, 0, false", "0, 60, false", "0, -60, false"})
    void isWithinTheLimitForAMinuteOnBothClocks(int uptimeSeconds, int wallSeconds, boolean expected) {
        FakeLoop loop = new FakeLoop() {
            @Override
            public Instant wallTime() {
                return wallTime;
            }
        };
        RequestAge age = new RequestAge(loop, Duration.ofMinutes(10));

        loop.pause(Duration.ofSeconds(uptimeSeconds));
        wallTime = wallTime.plusSeconds(wallSeconds);

        assertThat(age.isWithinLimit()).isEqualTo(expected);
    }
}
