package io.kadmos.http.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

import io.kadmos.http.watch.Outages.Outage;

final class StallDetectorTest {

    private static final long PATIENCE = StallDetector.PATIENCE.toNanos();
    private static final Outage OUTAGE = new Outage("no quorum", false);

    private long position = 1;
    private long nanos;
    private Optional<Outage> outage = Optional.of(OUTAGE);
    private final StallDetector detector = new StallDetector(() -> position, () -> outage, () -> nanos);

    @Test
    void reportsAnOutageOncePerPeriodWithoutProgress() {
        assertThat(after(PATIENCE - 1)).isEmpty();
        assertThat(after(1)).contains(OUTAGE);
        assertThat(after(PATIENCE - 1)).isEmpty();
        assertThat(after(1)).contains(OUTAGE);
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
        outage = Optional.of(OUTAGE);
        assertThat(after(1)).contains(OUTAGE);
    }

    private Optional<Outage> after(long passedNanos) {
        nanos += passedNanos;
        return detector.poll();
    }
}
