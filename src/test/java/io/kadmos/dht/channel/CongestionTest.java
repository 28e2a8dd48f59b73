package io.kadmos.dht.channel;

import static io.kadmos.dht.channel.Traffic.ORDINARY;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests large messages over links of limited bandwidth (protocol.md W16). A link drops datagrams when its queue is
 * full, so a sender that sends too fast slows down both itself and others.
 */
@Tag("long")
class CongestionTest {

    private static final double MEGABITS_PER_SECOND = 100;
    private static final int QUEUE_BYTES = 64 << 10;
    private static final Duration LATENCY = Duration.ofMillis(1);
    private static final Duration STEP = Duration.ofNanos(100_000);
    private static final int LARGE = 1 << 20;
    private static final int SMALL = 100;

    @ParameterizedTest
    @CsvSource({"1000, 100, 65536", "100, 1000, 65536", "100, 1000, 16384", "10, 10000, 65536"})
    void fillsALinkAndRepeatsLittle(double megabitsPerSecond, int latencyMicros, int queueBytes) {
        FakeNetwork stage = new FakeNetwork(1).latency(Duration.ofNanos(latencyMicros * 1_000L), Duration.ZERO)
                .links(() -> new Link(megabitsPerSecond, queueBytes));
        assertThat(megabitsPerSecond(stage)).isGreaterThan(0.8 * megabitsPerSecond);
        assertThat(repeatedShare(stage)).isLessThan(0.05);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void keepsAQuarterOfItsRateWhereTwoPercentAreLost(long seed) {
        double clean = megabitsPerSecond(narrow(seed));
        assertThat(megabitsPerSecond(narrow(seed).lossRate(0.02))).as("seed %d", seed).isGreaterThan(clean / 4);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void keepsNineTenthsOfItsRateWhereOnePercentIsLost(long seed) {
        double clean = megabitsPerSecond(narrow(seed));

        assertThat(megabitsPerSecond(narrow(seed).lossRate(0.01))).as("seed %d", seed).isGreaterThan(0.9 * clean);
    }

    /** On these paths, a datagram is overtaken by up to 5 and up to 20 other datagrams, respectively. */
    @ParameterizedTest
    @ValueSource(ints = {500, 2_000})
    void isNotSlowedDownByReordering(int spreadMicros) {
        FakeNetwork stage = narrow(1).latency(LATENCY, Duration.ofNanos(spreadMicros * 1_000L));
        assertThat(megabitsPerSecond(stage)).isGreaterThan(0.8 * MEGABITS_PER_SECOND);
        assertThat(repeatedShare(stage)).isLessThan(0.05);
    }

    /** The congestion window is per peer, so a sender gains no bandwidth by sending more messages concurrently. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void sharesALinkWithASenderOfOneMessageAtATime(long seed) {
        FakeNetwork stage = narrow(seed).latency(LATENCY, STEP);
        Station receiver = new Station(stage, 1);
        Station many = new Station(stage, 2);
        Station one = new Station(stage, 3);
        List<Station> senders = List.of(many, many, many, many, one);
        List<MessageDelivery> sendings = new ArrayList<>(Collections.nCopies(senders.size(), MessageDelivery.SENT));
        for (int milli = 0; milli < 4_000; milli++) {
            for (int i = 0; i < senders.size(); i++) {
                if (sendings.get(i).state() != MessageDelivery.State.UNDER_WAY) {
                    sendings.set(i, senders.get(i).channel().send(receiver.contact(), new byte[LARGE], ORDINARY));
                }
            }
            stage.run(Duration.ofMillis(1));
        }
        double share = Collections.frequency(receiver.senders(), one.contact()) / (double) receiver.senders().size();
        assertThat(share).as("seed %d", seed).isBetween(0.4, 0.6);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void leavesSpaceForSmallMessages(long seed) {
        FakeNetwork stage = narrow(seed);
        Station receiver = new Station(stage, 1);
        Station sender = new Station(stage, 2);
        for (int i = 0; i < 12; i++) {
            sender.channel().send(receiver.contact(), new byte[LARGE], ORDINARY);
        }
        for (int milli = 0; milli < 800; milli++) {
            sender.channel().send(receiver.contact(), new byte[SMALL], ORDINARY);
            stage.run(Duration.ofMillis(1));
        }
        assertThat(smallOnes(receiver)).as("seed %d", seed).isGreaterThan(790);
    }

    @ParameterizedTest
    @CsvSource({"BULK, ORDINARY", "ORDINARY, BULK"})
    void neitherKindOfTrafficWaitsForTheOther(Traffic busy, Traffic late) {
        FakeNetwork stage = new FakeNetwork(1).latency(Duration.ofMillis(80), Duration.ZERO)
                .links(() -> new Link(4, QUEUE_BYTES));
        Station receiver = new Station(stage, 1);
        Station sender = new Station(stage, 2);
        for (int i = 0; i < 16; i++) {
            sender.channel().send(receiver.contact(), new byte[256 << 10], busy);
        }
        stage.run(Duration.ofSeconds(2));

        MessageDelivery value = sender.channel().send(receiver.contact(), new byte[8 << 10], late);
        stage.run(Duration.ofMillis(400));

        assertThat(value.state()).isEqualTo(MessageDelivery.State.DELIVERED);
    }

    @Test
    void fillsALinkWithARoundTripOfTenMilliseconds() {
        FakeNetwork stage = new FakeNetwork(1).latency(Duration.ofMillis(5), Duration.ZERO)
                .links(() -> new Link(400, 1 << 20));
        assertThat(megabitsPerSecond(stage)).isGreaterThan(250);
        assertThat(repeatedShare(stage)).isLessThan(0.05);
    }

    @Test
    void theLossOfAWholeFlightCostsNoTimeout() {
        FakeNetwork stage = new FakeNetwork(1).latency(STEP, Duration.ZERO);
        Station receiver = new Station(stage, 1);
        MessageDelivery sending = new Station(stage, 2).channel().send(receiver.contact(), new byte[LARGE], ORDINARY);
        stage.run(STEP.multipliedBy(10));
        stage.lossRate(1).run(STEP);
        stage.lossRate(0);
        runUntil(stage, () -> sending.state() == MessageDelivery.State.DELIVERED);

        assertThat(stage.uptime().toNanos()).isLessThan(RoundTripEstimator.FLOOR_NANOS);
    }

    @Test
    void beginsWithAFullWindowWhereItSentBefore() {
        FakeNetwork stage = new FakeNetwork(1).latency(LATENCY, Duration.ZERO);
        Station receiver = new Station(stage, 1);
        Station sender = new Station(stage, 2);
        Duration first = delivery(stage, sender, receiver);
        stage.run(Duration.ofSeconds(60));
        assertThat(delivery(stage, sender, receiver)).isLessThan(first);
    }

    private static FakeNetwork narrow(long seed) {
        return new FakeNetwork(seed).latency(LATENCY, Duration.ZERO)
                .links(() -> new Link(MEGABITS_PER_SECOND, QUEUE_BYTES));
    }

    /** The throughput of sending eight maximum-size values to one peer. */
    private static double megabitsPerSecond(FakeNetwork stage) {
        Station receiver = new Station(stage, 1);
        Station sender = new Station(stage, 2);
        for (int i = 0; i < 8; i++) {
            sender.channel().send(receiver.contact(), new byte[LARGE], ORDINARY);
        }
        runUntil(stage, () -> receiver.messages().size() == 8);
        return 8.0 * 8 * LARGE / stage.uptime().toNanos() * 1_000;
    }

    private static Duration delivery(FakeNetwork stage, Station sender, Station receiver) {
        Duration start = stage.uptime();
        MessageDelivery sending = sender.channel().send(receiver.contact(), new byte[LARGE / 16], ORDINARY);
        runUntil(stage, () -> sending.state() == MessageDelivery.State.DELIVERED);
        return stage.uptime().minus(start);
    }

    private static void runUntil(FakeNetwork stage, BooleanSupplier done) {
        while (!done.getAsBoolean()) {
            assertThat(stage.uptime()).isLessThan(Duration.ofMinutes(2));
            stage.run(STEP);
        }
    }

    /** The number of retransmitted parts, as a fraction of the parts in eight maximum-size values. */
    private static double repeatedShare(FakeNetwork stage) {
        int parts = 8 * Math.ceilDiv(LARGE, 1_200 - DatagramCipher.OVERHEAD_BYTES - Frame.PART_OVERHEAD);
        return stage.sent().stream().filter(datagram -> datagram.length > 1_000).count() / (double) parts - 1;
    }

    private static long smallOnes(Station receiver) {
        return receiver.messages().stream().filter(message -> message.length() == SMALL).count();
    }
}
