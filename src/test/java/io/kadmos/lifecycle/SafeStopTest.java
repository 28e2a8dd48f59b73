package io.kadmos.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

import io.kadmos.kubernetes.Pod;
import io.kadmos.kubernetes.StopTurn;
import io.kadmos.service.StopCheck;

final class SafeStopTest {

    private static final StopCheck SAFE = new StopCheck("k-0", true, 0, false, List.of(), List.of(), "safe");
    private static final StopCheck NEEDED = new StopCheck("k-0", false, 1, true, List.of("k-1"), List.of(), "needed");
    private static final StopTurn QUEUED = new StopTurn.Queued(new Pod("k", 0), Instant.EPOCH.plusSeconds(3600),
            Set.of());

    private Instant now = Instant.EPOCH;
    private StopTurn turn = QUEUED;
    private StopCheck check = NEEDED;
    private final SafeStop stop = new SafeStop(() -> turn, _ -> check, () -> now);

    @Test
    void stopsOnlyAfterTwoConsecutiveSafeChecks() {
        for (StopCheck each : List.of(SAFE, NEEDED, SAFE)) {
            check = each;
            assertThat(stop.mustWait()).isTrue();
        }
        assertThat(stop.mustWait()).isFalse();
    }

    @Test
    void doesNotWaitForSlotsThatCanNeverSpareAReplica() {
        check = new StopCheck("k-0", false, 1, false, List.of(), List.of(), "two replicas");

        assertThat(waited()).isEqualTo(SafeStop.INTERVAL);
    }

    @Test
    void aNeededPodWaitsThroughAnApiOutageUntilItsDeadline() {
        assertThat(stop.mustWait()).isTrue();
        turn = new StopTurn.Unavailable("outage");

        assertThat(waited()).isEqualTo(Duration.ofHours(1));
    }

    @Test
    void anotherPodWaitsOneMinuteForTheApiServer() {
        turn = new StopTurn.Unavailable("outage");

        assertThat(waited()).isEqualTo(Duration.ofMinutes(1));
    }

    @Test
    void aDeletedServiceAccountEndsTheWait() {
        assertThat(stop.mustWait()).isTrue();
        turn = new StopTurn.Denied("401");

        assertThat(stop.mustWait()).isFalse();
    }

    private Duration waited() {
        while (stop.mustWait()) {
            now = now.plus(SafeStop.INTERVAL);
        }
        return Duration.between(Instant.EPOCH, now);
    }
}
