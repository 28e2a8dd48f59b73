package io.kadmos.dht.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.channel.FakeNetwork;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.ChangePoint;
import io.kadmos.dht.record.ClosedTimestamp;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.coordinator.write.Samples;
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
    private ClosedTimestamps closedTimestamps = start();

    @Test
    void identifiesRecordsBelowTheClosedTimestamp() {
        closedTimestamps.keep(NOW, () -> {});
        closedTimestamps.keep(NOW - 1, () -> {});
        assertThat(closedTimestamps.kept()).isEqualTo(NOW);
        assertThat(closedTimestamps.isTooLate(record(NOW - LATENESS))).isFalse();
        assertThat(closedTimestamps.isTooLate(record(NOW - LATENESS - 1))).isTrue();
    }

    @Test
    void handsOverTheClosedTimestampFromBeforeARestart() {
        assertThat(closedTimestamps.handOver()).isEqualTo(ClosedTimestamp.NONE);
        closedTimestamps.keep(NOW, () -> {});
        assertThat(closedTimestamps.handOver()).isEqualTo(new ClosedTimestamp(NOW, 0));
        assertThat(start().handOver().kept()).isGreaterThanOrEqualTo(NOW);
    }

    @Test
    void aStateTransferContinuesWhenTheInheritedClosedTimestampIsDurable() {
        closedTimestamps.inherit(new ClosedTimestamp(NOW, 0), () -> durable.add("cutoff"));
        loop.run(Duration.ZERO);
        assertThat(durable).isEmpty();
        disk.sync();
        loop.run(Duration.ZERO);
        assertThat(durable).containsExactly("cutoff");
        assertThat(closedTimestamps.handOver()).isEqualTo(new ClosedTimestamp(NOW, 0));
    }

    @Test
    void aClosedTimestampBeyondTheClockIsBrokenAndStopsNoWrite() {
        closedTimestamps.inherit(new ClosedTimestamp(FAR_AHEAD, 0), () -> {});
        assertThat(closedTimestamps.isTooLate(record(NOW))).isFalse();
        assertThat(closedTimestamps.handOver()).isEqualTo(new ClosedTimestamp(NOW, FAR_AHEAD));
        clock.resume(FAR_AHEAD + 1);
        assertThat(closedTimestamps.isBrokenAt(FAR_AHEAD)).isTrue();
        assertThat(closedTimestamps.isBrokenAt(FAR_AHEAD + 1)).isFalse();
    }

    @Test
    void nothingIsKeptThatTheClockHasNotReached() {
        assertThat(closedTimestamps.isBrokenAt(NOW)).isFalse();
        assertThat(closedTimestamps.isBrokenAt(NOW + 1)).isTrue();
    }

    @Test
    void aBrokenClosedTimestampIsInheritedAndOutlastsAStart() {
        closedTimestamps.inherit(new ClosedTimestamp(0, FAR_AHEAD), () -> {});
        closedTimestamps.inherit(new ClosedTimestamp(0, NOW), () -> {});
        loop.run(FORGET_AFTER);
        closedTimestamps = start();
        assertThat(closedTimestamps.handOver().broken()).isEqualTo(FAR_AHEAD);
        assertThat(closedTimestamps.isBrokenAt(NOW)).isTrue();
    }

    /**
     * HLC timestamps that are ahead of all wall clocks barely advance, so such a position may look recent for years.
     */
    @Test
    void inTheLongRunOnlyPositionsNearABrokenClosedTimestampCountAsBroken() {
        closedTimestamps.inherit(new ClosedTimestamp(FAR_AHEAD, 0), () -> {});
        clock.resume(FAR_AHEAD);
        loop.run(FORGET_AFTER.minusMillis(1));
        assertThat(closedTimestamps.isBrokenAt(NOW)).isTrue();
        loop.run(Duration.ofMillis(1));
        assertThat(closedTimestamps.isBrokenAt(FAR_AHEAD - HybridClock.span(FORGET_AFTER))).isTrue();
        assertThat(closedTimestamps.isBrokenAt(FAR_AHEAD - HybridClock.span(FORGET_AFTER) - 1)).isFalse();
    }

    @Test
    void ignoresABrokenClosedTimestampThatItInheritsAgain() {
        loop.run(FORGET_AFTER);
        closedTimestamps.inherit(new ClosedTimestamp(0, FAR_AHEAD), () -> {});
        assertThat(closedTimestamps.isBrokenAt(NOW)).isTrue();
        loop.run(FORGET_AFTER);
        closedTimestamps.inherit(new ClosedTimestamp(0, FAR_AHEAD), () -> {});
        assertThat(closedTimestamps.isBrokenAt(NOW)).isFalse();
        closedTimestamps.inherit(new ClosedTimestamp(NOW + 1, 0), () -> {});
        assertThat(closedTimestamps.isBrokenAt(NOW)).isTrue();
        assertThat(closedTimestamps.handOver().broken()).isEqualTo(FAR_AHEAD);
    }

    private ClosedTimestamps start() {
        disk.sync();
        NodeMetadata metadata = new NodeMetadata(disk);
        metadata.load(problem -> assertThat(problem).isEmpty());
        disk.sync();
        return new ClosedTimestamps(metadata, new PromiseCeiling(metadata, loop), clock, loop, FORGET_AFTER);
    }

    private static StoredRecord record(long reading) {
        return Samples.record(new Ballot(1, reading, 7), 1, "value", RecordHeader.NEVER);
    }
}
