package io.kadmos.dht.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.channel.FakeNetwork;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.ChangePoint;
import io.kadmos.dht.record.Cutoff;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.gateway.Samples;
import io.kadmos.dht.runtime.FakeLoop;

class ClosedTimestampsTest {

    private static final long NOW = HybridClock.at(FakeLoop.NOW);
    private static final long LATENESS = HybridClock.span(ChangePoint.LATENESS);
    private static final long FAR_AHEAD = NOW + HybridClock.span(Duration.ofDays(17));
    private static final Duration FORGET_AFTER = Duration.ofMinutes(10);

    private final ManualDisk disk = new ManualDisk();
    private final HybridClock clock = new HybridClock(NOW);
    private final List<String> durable = new ArrayList<>();
    private final FakeNetwork loop = new FakeNetwork(1);
    private ClosedTimestamps cutoffs = start();

    @Test
    void knowsWhatComesTooLate() {
        cutoffs.keep(NOW, () -> {});
        cutoffs.keep(NOW - 1, () -> {});
        assertThat(cutoffs.kept()).isEqualTo(NOW);
        assertThat(cutoffs.isTooLate(record(NOW - LATENESS))).isFalse();
        assertThat(cutoffs.isTooLate(record(NOW - LATENESS - 1))).isTrue();
    }

    @Test
    void whatWasKeptBeforeAStartIsHandedOverToo() {
        assertThat(cutoffs.handOver()).isEqualTo(Cutoff.NONE);
        cutoffs.keep(NOW, () -> {});
        assertThat(cutoffs.handOver()).isEqualTo(new Cutoff(NOW, 0));
        assertThat(start().handOver().kept()).isGreaterThanOrEqualTo(NOW);
    }

    @Test
    void aTakeoverGoesOnWhenTheInheritedCutoffIsDurable() {
        cutoffs.takeOver(new Cutoff(NOW, 0), () -> durable.add("cutoff"));
        loop.run(Duration.ZERO);
        assertThat(durable).isEmpty();
        disk.sync();
        loop.run(Duration.ZERO);
        assertThat(durable).containsExactly("cutoff");
        assertThat(cutoffs.handOver()).isEqualTo(new Cutoff(NOW, 0));
    }

    @Test
    void aCutoffBeyondTheClockIsBrokenAndStopsNoWrite() {
        cutoffs.takeOver(new Cutoff(FAR_AHEAD, 0), () -> {});
        assertThat(cutoffs.isTooLate(record(NOW))).isFalse();
        assertThat(cutoffs.handOver()).isEqualTo(new Cutoff(NOW, FAR_AHEAD));
        clock.resume(FAR_AHEAD + 1);
        assertThat(cutoffs.isBrokenAt(FAR_AHEAD)).isTrue();
        assertThat(cutoffs.isBrokenAt(FAR_AHEAD + 1)).isFalse();
    }

    @Test
    void nothingIsKeptThatTheClockHasNotReached() {
        assertThat(cutoffs.isBrokenAt(NOW)).isFalse();
        assertThat(cutoffs.isBrokenAt(NOW + 1)).isTrue();
    }

    @Test
    void aBrokenCutoffIsInheritedAndOutlastsAStart() {
        cutoffs.takeOver(new Cutoff(0, FAR_AHEAD), () -> {});
        cutoffs.takeOver(new Cutoff(0, NOW), () -> {});
        loop.run(FORGET_AFTER);
        cutoffs = start();
        assertThat(cutoffs.handOver().broken()).isEqualTo(FAR_AHEAD);
        assertThat(cutoffs.isBrokenAt(NOW)).isTrue();
    }

    /** Readings that are ahead of all clocks nearly stand still, so such a position may look young for years. */
    @Test
    void inTheLongRunOnlyPositionsNearABrokenCutoffCountAsBroken() {
        cutoffs.takeOver(new Cutoff(FAR_AHEAD, 0), () -> {});
        clock.resume(FAR_AHEAD);
        loop.run(FORGET_AFTER.minusMillis(1));
        assertThat(cutoffs.isBrokenAt(NOW)).isTrue();
        loop.run(Duration.ofMillis(1));
        assertThat(cutoffs.isBrokenAt(FAR_AHEAD - HybridClock.span(FORGET_AFTER))).isTrue();
        assertThat(cutoffs.isBrokenAt(FAR_AHEAD - HybridClock.span(FORGET_AFTER) - 1)).isFalse();
    }

    @Test
    void aCutoffThatBreaksIsNewsAndOneThatComesBackIsNot() {
        loop.run(FORGET_AFTER);
        cutoffs.takeOver(new Cutoff(0, FAR_AHEAD), () -> {});
        assertThat(cutoffs.isBrokenAt(NOW)).isTrue();
        loop.run(FORGET_AFTER);
        cutoffs.takeOver(new Cutoff(0, FAR_AHEAD), () -> {});
        assertThat(cutoffs.isBrokenAt(NOW)).isFalse();
        cutoffs.takeOver(new Cutoff(NOW + 1, 0), () -> {});
        assertThat(cutoffs.isBrokenAt(NOW)).isTrue();
        assertThat(cutoffs.handOver().broken()).isEqualTo(FAR_AHEAD);
    }

    private ClosedTimestamps start() {
        disk.sync();
        NodeMetadata facts = new NodeMetadata(disk);
        facts.load(problem -> assertThat(problem).isEmpty());
        disk.sync();
        return new ClosedTimestamps(facts, new PromiseCeiling(facts, loop), clock, loop, FORGET_AFTER);
    }

    private static StoredRecord record(long reading) {
        return Samples.record(new Ballot(1, reading, 7), 1, "value", RecordHeader.NEVER);
    }
}
