package io.kadmos.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.status.DrainStatus;
import io.kadmos.dht.status.DrainStatus.ReadBack;
import io.kadmos.dht.status.DrainStatus.State;
import io.kadmos.lifecycle.DrainTimeout.Verdict;

final class DrainTimeoutTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final Duration ALMOST = TIMEOUT.minusMillis(1);

    private final DrainTimeout waitLimit = new DrainTimeout(TIMEOUT);
    private Duration now = Duration.ofDays(-3);

    @ParameterizedTest
    @CsvSource({"1, 0, 0", "0, 1, 0", "0, 0, 1"})
    void waitsForAsLongAsSlotsMoveOrRowsAreSentOrReadBack(int slots, long sent, long readBack) {
        for (int check = 0; check < 20; check++) {
            assertThat(after(TIMEOUT, draining(check * slots, 0, check * readBack), check * sent))
                    .isEqualTo(Verdict.MOVING);
        }
    }

    @Test
    void endsATimeoutAfterTheLastProgress() {
        assertThat(after(Duration.ZERO, draining(0, 0, 0), 0)).isEqualTo(Verdict.MOVING);
        assertThat(after(ALMOST, draining(1, 0, 0), 0)).isEqualTo(Verdict.MOVING);
        assertThat(after(ALMOST, draining(1, 0, 0), 0)).isEqualTo(Verdict.MOVING);
        assertThat(after(Duration.ofMillis(1), draining(1, 0, 0), 0)).isEqualTo(Verdict.STALLED);
    }

    @Test
    void waitsUntilNoSlotNeedsThisNodeForItsMajority() {
        assertThat(after(Duration.ZERO, draining(0, 7, 0), 0)).isEqualTo(Verdict.MOVING);
        assertThat(after(Duration.ofDays(1), draining(0, 7, 0), 0)).isEqualTo(Verdict.NEEDED);
        assertThat(after(TIMEOUT, draining(0, 0, 0), 0)).as("another node was replaced, this one may be next")
                .isEqualTo(Verdict.MOVING);
        assertThat(after(TIMEOUT, draining(0, 0, 0), 0)).isEqualTo(Verdict.STALLED);
    }

    @Test
    void waitsUntilTheNextMembersHaveTakenItsSlotsOver() {
        DrainStatus sealed = new DrainStatus(State.FAILED, 100, 99, 0, 1, 0, new ReadBack(0, 0), "");
        assertThat(after(Duration.ZERO, sealed, 0)).isEqualTo(Verdict.MOVING);
        assertThat(after(TIMEOUT, sealed, 0)).isEqualTo(Verdict.NEEDED);
    }

    @Test
    void waitsUntilItIsReleased() {
        DrainStatus empty = new DrainStatus(State.FAILED, 100, 100, 0, 0, 1, new ReadBack(0, 0), "");
        assertThat(after(Duration.ZERO, empty, 0)).isEqualTo(Verdict.MOVING);
        assertThat(after(TIMEOUT, empty, 0)).isEqualTo(Verdict.NEEDED);
    }

    @Test
    void endsAtOnceWhenAllIsHandedOver() {
        assertThat(after(Duration.ZERO, new DrainStatus(State.DRAINED, 100, 100, 0, 0, 0, new ReadBack(0, 0), ""), 0))
                .isEqualTo(Verdict.DRAINED);
    }

    private Verdict after(Duration time, DrainStatus status, long rowsSent) {
        now = now.plus(time);
        return waitLimit.judge(status, rowsSent, now);
    }

    private static DrainStatus draining(int moved, int endangered, long readBack) {
        return new DrainStatus(State.DRAINING, 100, moved, endangered, 0, 0, new ReadBack(readBack, 0), "");
    }
}
