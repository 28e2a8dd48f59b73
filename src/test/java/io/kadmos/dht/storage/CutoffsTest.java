package io.kadmos.dht.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.ChangePoint;
import io.kadmos.dht.record.Cutoff;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.Outline;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.gateway.Samples;

class CutoffsTest {

    private static final long NOW = HybridClock.at(ManualLoop.NOW);
    private static final long LATENESS = HybridClock.span(ChangePoint.LATENESS);
    private static final long FAR_AHEAD = NOW + HybridClock.span(Duration.ofDays(17));

    private final ManualDisk disk = new ManualDisk();
    private final HybridClock clock = new HybridClock(NOW);
    private final List<String> durable = new ArrayList<>();
    private ManualLoop loop = new ManualLoop();
    private Cutoffs cutoffs = start();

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
        loop.run();
        assertThat(durable).isEmpty();
        disk.sync();
        loop.run();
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
    void aBrokenCutoffIsInheritedAndOutlastsAStartButNotAllPositions() {
        cutoffs.takeOver(new Cutoff(0, NOW), () -> {});
        cutoffs.takeOver(new Cutoff(0, NOW - 1), () -> {});
        cutoffs = start();
        assertThat(cutoffs.isBrokenAt(NOW)).isTrue();
        loop.pass();
        assertThat(cutoffs.isBrokenAt(NOW)).isFalse();
        assertThat(start().isBrokenAt(NOW)).isFalse();
    }

    @Test
    void aBrokenCutoffIsForgottenWithoutAStart() {
        cutoffs.takeOver(new Cutoff(0, NOW), () -> {});
        loop.pass();
        assertThat(cutoffs.handOver()).isEqualTo(Cutoff.NONE);
    }

    private Cutoffs start() {
        disk.sync();
        loop = new ManualLoop();
        NodeFacts facts = new NodeFacts(disk);
        facts.load(problem -> assertThat(problem).isEmpty());
        disk.sync();
        return new Cutoffs(facts, new PromiseCeiling(facts, loop), clock, loop, Duration.ofMinutes(10));
    }

    private static StoredRecord record(long reading) {
        return Samples.record(new Ballot(1, reading, 7), 1, "value", Outline.NEVER);
    }
}
