package io.kadmos.service.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.service.limits.WorkWindow.Priority;
import io.kadmos.service.limits.WorkWindow.Ticket;

/** The windows of some gateways in virtual time, in front of a cluster whose speed depends on the work in progress. */
final class FixedDelaysTest {

    private static final Cost PAGE = Cost.ofPage(1_000);
    private static final Cost TRANSACTION = Cost.ofTransaction(16, 1_000, true);

    private final List<Operation> running = new ArrayList<>();
    private long nowMillis;
    private double busyMillis;

    /** The operation of a connection, which sends the next one when it has ended. */
    private static final class Operation {

        private final Runnable end;
        private final long startMillis;
        private double progress;

        Operation(Runnable end, long startMillis) {
            this.end = end;
            this.startMillis = startMillis;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void slowSyncsDoNotCloseTheWindow(int gateways) {
        IntStream.range(0, gateways).forEach(_ -> connect(newWindow(), 32, "a", TRANSACTION));

        assertThat(run(120, FixedDelaysTest::withSlowSyncs, 0.1).getCount())
                .isGreaterThan(ideal(120, gateways * 32, 600));
    }

    /** A far replica, slow reads and the wait for a frozen node all look like this. */
    @ParameterizedTest
    @ValueSource(ints = {260, 300, 700, 1_200})
    void aDelayThatDoesNotDependOnTheLoadDoesNotCloseTheWindow(int millis) {
        connect(newWindow(), 12, "a", PAGE);

        assertThat(run(120, _ -> millis, 0.1).getCount()).isGreaterThan(ideal(120, 12, millis));
    }

    @Test
    void severalClientsAndKindsOfWorkShareTheLearnedWindow() {
        WorkWindow window = newWindow();
        connect(window, 8, "a", PAGE);
        connect(window, 8, "b", TRANSACTION);
        connect(window, 64, "c", Cost.ofWrite(100));

        assertThat(run(120, _ -> 400, 0.1).getCount()).isGreaterThan(ideal(120, 80, 400));
    }

    @Test
    void aDelayThatBeginsUnderLoadIsLearnedWithinSeconds() {
        connect(newWindow(), 32, "a", TRANSACTION);
        run(5, _ -> 20, 0.1);

        run(10, FixedDelaysTest::withSlowSyncs, 0.1);

        assertThat(run(10, FixedDelaysTest::withSlowSyncs, 0.1).getCount()).isGreaterThan(ideal(10, 32, 600));
    }

    @Test
    void aClusterThatLacksCpuTimeKeepsTheSmallestWindow() {
        IntStream.range(0, 3).forEach(_ -> connect(newWindow(), 48, "a", PAGE));

        assertThat(run(180, pages -> 200 * pages, 0.6).getMax()).isLessThan(650);
    }

    @Test
    void onePauseIsNoFixedDelay() {
        connect(newWindow(), 200, "a", Cost.ofWrite(0));
        run(1, _ -> 990, 0.1);

        assertThat(run(10, lines -> 5 * lines, 0.6).getMax()).isLessThan(400);
    }

    @Test
    void theQueuesOfOtherGatewaysAtASaturatedDiskDoNotAddUp() {
        IntStream.range(0, 3).forEach(_ -> connect(newWindow(), 48, "a", PAGE));

        LongSummaryStatistics times = run(600, pages -> 50 * pages, 0.1);

        assertThat(times.getAverage()).isLessThan(700);
        assertThat(times.getMax()).isLessThan(1_500);
    }

    @Test
    void aDelayThatHasEndedIsForgottenAlthoughTheLoadNeverPauses() {
        connect(newWindow(), 200, "a", PAGE);
        run(30, _ -> 500, 0.1);

        run(40, pages -> 10 * pages, 0.1);

        assertThat(run(30, pages -> 10 * pages, 0.1).getMax()).isLessThan(300);
    }

    @Test
    void aWindowThatDelaysNoWorkNeverPausesToMeasure() {
        connect(newWindow(), 12, "a", PAGE);
        run(70, _ -> 300, 0.1);

        assertThat(run(300, _ -> 300, 0.1).getCount()).isGreaterThan(300 * 12 * 1_000 / 303);
    }

    /** Group commit: beside others, each of six writes waits for the running sync of 50 ms, and then for its own. */
    private static int withSlowSyncs(int running) {
        return running == 1 ? 300 : 600;
    }

    /** Nine tenths of what the connections would complete without a window. */
    private static long ideal(int seconds, int connections, int millis) {
        return seconds * 900L * connections / millis;
    }

    private WorkWindow newWindow() {
        return new WorkWindow(Duration.ofSeconds(2), 1_024, new FixedDelays(() -> Duration.ZERO,
                () -> Duration.ofMillis((long) busyMillis), () -> Instant.ofEpochMilli(nowMillis)),
                () -> nowMillis * 1_000_000);
    }

    private void connect(WorkWindow window, int connections, String client, Cost cost) {
        for (int i = 0; i < connections; i++) {
            Ticket ticket = window.request(client, cost, Priority.NORMAL);
            var _ = ticket.admitted().thenRun(() -> running.add(new Operation(() -> {
                ticket.close();
                connect(window, 1, client, cost);
            }, nowMillis)));
        }
    }

    /**
     * Lets time pass, and returns the times of the operations that have ended.
     *
     * @param millis the time of an operation while this many are running
     * @param busyShare how much of the time the event loops work
     */
    private LongSummaryStatistics run(int seconds, IntUnaryOperator millis, double busyShare) {
        LongSummaryStatistics times = new LongSummaryStatistics();
        for (int step = 0; step < seconds * 1_000; step++) {
            nowMillis++;
            busyMillis += busyShare;
            double progress = 1.0 / millis.applyAsInt(running.size());
            running.forEach(operation -> operation.progress += progress);
            while (running.getFirst().progress >= 1) {
                Operation ended = running.removeFirst();
                times.accept(nowMillis - ended.startMillis);
                ended.end.run();
            }
        }
        return times;
    }
}
