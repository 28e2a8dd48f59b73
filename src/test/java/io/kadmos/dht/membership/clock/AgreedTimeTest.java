package io.kadmos.dht.membership.clock;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.peer.Moment;

class AgreedTimeTest {

    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
    private static final Duration HOURS = Duration.ofHours(3);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private Duration uptime = Duration.ZERO;
    /** How far this node's wall clock is ahead of its start time plus its uptime. */
    private Duration ahead = Duration.ZERO;
    private final AgreedTime time = new AgreedTime(now());

    @Test
    void aNodeThatJustStartedWaitsForAnotherOne() {
        check(false);
        assertThat(time.isConfirmed()).isFalse();
        report(1, Duration.ZERO, 2);
        assertThat(time.isConfirmed()).isTrue();
    }

    @Test
    void aLoneNodeCountsOnItsUptimeForAnHourAfterAStep() {
        check(true);
        ahead = HOURS;
        assertThat(time.check(now(), true)).isTrue();
        assertThat(time.isConfirmed()).isTrue();
        assertThat(time.at(now())).isEqualTo(START.plus(uptime));
        uptime = uptime.plus(AgreedTime.EVEN).minus(MINUTE);
        check(true);
        assertThat(time.at(now())).isEqualTo(START.plus(uptime));
        uptime = uptime.plus(MINUTE);
        check(true);
        assertThat(time.at(now())).isEqualTo(START.plus(HOURS).plus(uptime));
    }

    @Test
    void aStepWaitsForAnotherNodeWhichConfirmsTheTimeBefore() {
        check(false);
        report(1, Duration.ZERO, 2);
        ahead = HOURS;
        check(false);
        assertThat(time.isConfirmed()).isFalse();
        report(1, Duration.ZERO, 2);
        assertThat(time.isConfirmed()).isTrue();
        assertThat(time.at(now())).isEqualTo(START.plus(uptime));
    }

    /** The uptime does not advance while a machine is suspended. */
    @Test
    void aMachineThatSleptTakesTheTimeOfTheOthers() {
        check(false);
        report(1, Duration.ZERO, 2);
        ahead = HOURS;
        check(false);
        report(1, HOURS, 2);
        assertThat(time.isConfirmed()).isFalse();
        report(2, HOURS, 2);
        assertThat(time.isConfirmed()).isTrue();
        assertThat(time.at(now())).isEqualTo(START.plus(HOURS).plus(uptime));
    }

    @Test
    void reportsHowLongItsTimeHasBeenContinuous() {
        check(false);
        report(1, Duration.ZERO, 2);
        uptime = uptime.plus(HOURS);
        report(1, Duration.ofSeconds(1), 2);
        assertThat(time.counted(now())).isEqualTo(uptime);
        ahead = HOURS;
        check(false);
        report(1, HOURS, 2);
        report(2, HOURS, 2);
        Duration since = uptime;
        uptime = uptime.plus(MINUTE);
        assertThat(time.counted(now())).isEqualTo(uptime.minus(since));
    }

    @Test
    void aMachineThatSleptTrustsTheOnlyOtherOneIfItsOwnClockDoes() {
        check(false);
        report(1, Duration.ZERO, 1);
        ahead = HOURS;
        check(false);
        report(1, HOURS, 1);
        assertThat(time.isConfirmed()).isTrue();
        assertThat(time.at(now())).isEqualTo(START.plus(HOURS).plus(uptime));
    }

    @Test
    void threeDifferingClocksYieldNoAgreedTime() {
        check(false);
        report(1, HOURS, 2);
        report(2, HOURS.negated(), 2);
        assertThat(time.isConfirmed()).isFalse();
        report(3, Duration.ZERO, 2);
        assertThat(time.isConfirmed()).isFalse();
        report(4, Duration.ZERO, 2);
        assertThat(time.isConfirmed()).isTrue();
    }

    @Test
    void twoOfFiveClocksAgreeOnNothingWhateverTheOthersSay() {
        check(false);
        report(1, Duration.ZERO, 4);
        assertThat(time.isConfirmed()).isFalse();
        report(2, Duration.ZERO, 4);
        assertThat(time.isConfirmed()).isTrue();
    }

    @Test
    void inALargeClusterSomeClocksAreEnough() {
        check(false);
        for (int node = 1; node < 8; node++) {
            report(node, Duration.ZERO, 1_000);
        }
        assertThat(time.isConfirmed()).isFalse();
        report(8, Duration.ZERO, 1_000);
        assertThat(time.isConfirmed()).isTrue();
    }

    /** Both nodes had the correct time; then one restarts with a different clock. */
    @Test
    void keepsTheAgreedTimeWhenANodeReportsADifferentTime() {
        check(false);
        report(1, Duration.ZERO, 1);
        report(1, HOURS, 1);
        assertThat(time.isConfirmed()).isTrue();
        assertThat(time.at(now())).isEqualTo(START.plus(uptime));
    }

    @Test
    void aNodeWithAWrongClockUsesAndReportsTheAgreedTime() {
        ahead = HOURS;
        AgreedTime started = new AgreedTime(now());
        started.reported(new Id(1, 0, 0), START.toEpochMilli(), Duration.ZERO, now());
        started.reported(new Id(2, 0, 0), START.toEpochMilli(), Duration.ZERO, now());
        started.decide(now(), 2);
        assertThat(started.at(now())).isEqualTo(START);
        assertThat(started.own(now()).wall()).isEqualTo(START);
    }

    /**
     * The clocks step by three hours and none is set back. After an hour, each node reports the new time, and all nodes
     * adopt it.
     */
    @Test
    void aStepOfMostClocksCountsAfterAnHour() {
        check(false);
        report(1, Duration.ZERO, 2);
        report(2, Duration.ZERO, 2);
        ahead = HOURS;
        check(false);
        report(1, Duration.ZERO, 2);
        report(2, Duration.ZERO, 2);
        uptime = uptime.plus(AgreedTime.EVEN);
        report(1, Duration.ZERO, 2);
        assertThat(time.own(now())).isEqualTo(now());
        assertThat(time.at(now())).isEqualTo(START.plus(uptime));
        report(1, HOURS, 2);
        assertThat(time.at(now())).isEqualTo(START.plus(HOURS).plus(uptime));
    }

    private Moment now() {
        return new Moment(uptime, START.plus(ahead).plus(uptime));
    }

    private void check(boolean isAlone) {
        var _ = time.check(now(), isAlone);
    }

    /** Another node reports a time that is the given duration ahead of the start time plus the uptime. */
    private void report(int node, Duration itsAhead, int otherNodes) {
        uptime = uptime.plusSeconds(1);
        check(false);
        time.reported(new Id(node, 0, 0), START.plus(itsAhead).plus(uptime).toEpochMilli(), Duration.ZERO, now());
        time.decide(now(), otherNodes);
    }
}
