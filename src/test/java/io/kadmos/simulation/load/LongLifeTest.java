package io.kadmos.simulation.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.slot.SlotSettings;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.script.Scenario;

/** Tests that the cost of a request depends on what a cluster holds, and not on what it has done. */
@Tag("long")
@Tag("extended")
class LongLifeTest {

    private static final Duration RENEW_AFTER = Duration.ofHours(2);
    /** Covers a whole cycle of the background work, which counts too. */
    private static final Duration WINDOW = Duration.ofMinutes(10);
    private static final Duration MARGIN = Duration.ofMinutes(5);
    /** Enough slots that none reaches the tombstone limit before its renewal. */
    private static final int SLOT_BITS = 8;

    private final Scenario scenario = Scenario
            .beforeBootstrap(SimulationOptions.calm(1, 3).withSpares(1, 3).withSlotBits(SLOT_BITS));
    private long messages;
    private long bytes;

    private record Cost(double messages, double bytes, double scannedEntries) {}

    @Test
    void requestsCostAtMostTwiceAsMuchBeforeARenewalAsAfterHalfAnHour() {
        SteadyMix mix = start();
        runUntil(mix, Duration.ofMinutes(30).minus(WINDOW.dividedBy(2)));
        Cost young = measure(mix);

        checkUntilRenewed(mix, Duration.ZERO, young);

        Duration moved = now();
        scenario.cluster().boot(scenario.machine(3));
        runUntil(mix, now().plusMinutes(1));
        Machine leaving = scenario.machine(2);
        leaving.drain(() -> {
            leaving.depart();
            leaving.crash();
        });
        runUntil(mix, moved.plus(MARGIN));
        assertThat(leaving.hasDeparted()).isTrue();

        checkUntilRenewed(mix, moved, young);
        mix.checkWatchers();
        assertThat(scenario.world().findings().all()).isEmpty();
    }

    private SteadyMix start() {
        SlotSettings usual = SlotSettings.DEFAULT;
        scenario.cluster().nodes().useProductionIntervals(new SlotSettings(usual.tick(), usual.replaceAfter(),
                usual.retireAfter(), usual.forgetAfter(), usual.tombstoneLimit(), RENEW_AFTER));
        scenario.cluster().nodes().onEvent(event -> {
            messages += event instanceof NodeEvent.RequestServed ? 1 : 0;
            bytes += event instanceof NodeEvent.DatagramSent(int sent) ? sent : 0;
        });
        scenario.cluster().bootAll();
        scenario.untilReady();
        scenario.pass(Duration.ofSeconds(5));
        return new SteadyMix(scenario);
    }

    private void checkUntilRenewed(SteadyMix mix, Duration epochBegan, Cost young) {
        List<Integer> epochs = epochs();
        Duration renewal = epochBegan.plus(RENEW_AFTER);
        runUntil(mix, renewal.minus(WINDOW).minusMinutes(1));
        Cost aged = measure(mix);
        assertThat(epochs()).isEqualTo(epochs);
        assertThat(aged.messages).as("messages").isLessThanOrEqualTo(2 * young.messages);
        assertThat(aged.bytes).as("bytes").isLessThanOrEqualTo(2 * young.bytes);
        assertThat(aged.scannedEntries).as("scanned entries").isLessThanOrEqualTo(2 * young.scannedEntries);

        runUntil(mix, renewal.plus(MARGIN));
        assertThat(epochs()).isEqualTo(epochs.stream().map(epoch -> epoch + 1).toList());
    }

    private Cost measure(SteadyMix mix) {
        messages = 0;
        bytes = 0;
        long scannedBefore = scannedEntries();
        long requestsBefore = mix.requests();
        runUntil(mix, now().plus(WINDOW));
        double requests = (double) mix.requests() - requestsBefore;
        Cost cost = new Cost(messages / requests, bytes / requests, (scannedEntries() - scannedBefore) / requests);
        System.out.println("per request, until minute " + now().toMinutes() + ": " + cost);
        return cost;
    }

    private long scannedEntries() {
        return scenario.cluster().machines().stream().mapToLong(machine -> machine.disk().entriesScanned()).sum();
    }

    private List<Integer> epochs() {
        return IntStream.range(0, 1 << SLOT_BITS)
                .mapToObj(slot -> scenario.cluster().configurations(new Slot(slot)).getFirst().epoch()).toList();
    }

    private void runUntil(SteadyMix mix, Duration end) {
        while (now().compareTo(end) < 0) {
            mix.step();
        }
    }

    private Duration now() {
        return Duration.ofNanos(scenario.world().scheduler().nowNanos());
    }
}
