package io.kadmos.http.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

final class StallDetectorTest {

    private static final long PATIENCE = StallDetector.PATIENCE.toNanos();

    private long position = 1;
    private long nanos;
    private Optional<String> outage = Optional.of("no quorum");
    private final StallDetector detector = new StallDetector(() -> position, () -> outage, () -> nanos);

    @Test
    void reportsAnOutageOncePerPeriodWithoutProgress() {
        assertThat(after(PATIENCE - 1)).isEmpty();
        assertThat(after(1)).contains("no quorum");
        assertThat(after(PATIENCE - 1)).isEmpty();
        assertThat(after(1)).contains("no quorum");
    }

    @Test
    void progressRestartsThePeriod() {
        position++;
        assertThat(after(PATIENCE)).isEmpty();
        assertThat(after(PATIENCE - 1)).isEmpty();
    }

    @Test
    void aSlowMoveOrCatchUpIsNoStallUntilAnOutageBegins() {
        outage = Optional.empty();
        assertThat(after(100 * PATIENCE)).isEmpty();
        outage = Optional.of("no quorum");
        assertThat(after(1)).contains("no quorum");
    }

    private Optional<String> after(long passedNanos) {
        nanos += passedNanos;
        return detector.poll();
    }
}
