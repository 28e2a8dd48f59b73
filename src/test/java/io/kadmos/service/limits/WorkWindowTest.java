package io.kadmos.service.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.service.limits.WorkWindow.Priority;
import io.kadmos.service.limits.WorkWindow.Ticket;

/** The event loop is always busy here. {@code FixedDelaysTest} has clusters that wait. */
final class WorkWindowTest {

    private static final Duration DEADLINE = Duration.ofSeconds(2);
    private static final Cost PAGE = Cost.ofPage(1_000);
    private static final Cost LINE = Cost.ofWrite(0);
    private static final Cost TRANSACTION = Cost.ofTransaction(100, 100_000, true);

    private final AtomicLong nanos = new AtomicLong();
    private Duration distance = Duration.ZERO;
    private final WorkWindow window = newWindow(1_024);
    /** The clients of the admitted tickets, and the tickets that have not been closed by {@link #endOldest}. */
    private final List<String> order = new ArrayList<>();
    private final Deque<Ticket> running = new ArrayDeque<>();

    @Test
    void waitingClientsTakeTurnsHoweverManyTicketsTheyHave() {
        for (String client : List.of("a", "a", "a", "a", "b", "b", "b", "c", "c")) {
            request(client, PAGE);
        }
        while (!running.isEmpty()) {
            endOldest();
        }

        assertThat(String.join("", order)).isEqualTo("ababcabca");
    }

    @Test
    void aQuietClientStartsAtOnceBesideOneThatHasFilledTheWindow() {
        IntStream.range(0, 48).forEach(_ -> request("busy", PAGE));

        assertThat(request("quiet", PAGE).admitted()).isCompleted();
        assertThat(request("third", PAGE).admitted()).isNotDone();
        assertThat(window.busiestClient()).contains("busy");
    }

    @Test
    void cheapOperationsGetTheirClientsShareAtOnce() {
        request("busy", TRANSACTION);
        IntStream.range(0, 64).forEach(_ -> request("other", LINE));

        assertThat(order).filteredOn("other"::equals).hasSize((int) (WorkWindow.MIN_BYTES / 2 / LINE.bytes()));
    }

    @Test
    void theLinesOfABatchPassTheOtherWorkOfTheirClient() {
        request("a", PAGE);
        Ticket page = request("a", PAGE);
        Ticket line = window.request("a", PAGE, Priority.FIRST);

        endOldest();

        assertThat(line.admitted()).isCompleted();
        assertThat(page.admitted()).isNotDone();
    }

    /** Each page keeps its keys in memory until it has read their values, 16 at a time. */
    @ParameterizedTest
    @ValueSource(ints = {1, 200})
    void fewPagesAreInMemoryWhileManyWait(int clients) {
        Deque<Runnable> ends = new ArrayDeque<>();
        AtomicInteger inMemory = new AtomicInteger();
        for (int i = 0; i < 200; i++) {
            String client = "client-" + i % clients;
            whenAdmitted(window.request(client, PAGE, Priority.NORMAL), ends, () -> {
                inMemory.incrementAndGet();
                AtomicInteger readers = new AtomicInteger(16);
                IntStream.range(0, 16).forEach(_ -> readValues(client, 10, ends,
                        () -> inMemory.addAndGet(readers.decrementAndGet() == 0 ? -1 : 0)));
            });
        }

        while (!ends.isEmpty()) {
            nanos.addAndGet(DEADLINE.toNanos());
            ends.remove().run();
            assertThat(inMemory).hasValueLessThan(10);
        }
        assertThat(window.busiestClient()).isEmpty();
    }

    private void readValues(String client, int count, Deque<Runnable> ends, Runnable done) {
        whenAdmitted(window.request(client, Cost.ofRead(), Priority.FINISHING), ends,
                count == 1 ? done : () -> readValues(client, count - 1, ends, done));
    }

    private static void whenAdmitted(Ticket ticket, Deque<Runnable> ends, Runnable afterwards) {
        var _ = ticket.admitted().thenRun(() -> ends.add(() -> {
            ticket.close();
            afterwards.run();
        }));
    }

    @Test
    void aQuietClientDoesNotWaitForTheValuesOfABusyOne() {
        IntStream.range(0, 200).forEach(_ -> window.request("busy", Cost.ofRead(), Priority.FINISHING));

        assertThat(request("quiet", PAGE).admitted()).isCompleted();
    }

    @Test
    void aClosedTicketLeavesTheQueueAndNeverStarts() {
        request("a", PAGE);
        Ticket abandoned = request("a", PAGE);
        Ticket next = request("a", PAGE);

        abandoned.close();
        endOldest();

        assertThat(abandoned.admitted()).isCancelled();
        assertThat(next.admitted()).isCompleted();
        assertThat(window.waiting()).isZero();
    }

    @Test
    void theWindowSettlesAtWhatABusyClusterCompletesInAnEighthOfTheDeadline() {
        assertThat(concurrencyUnderLoad(PAGE, pages -> Duration.ofMillis(25L * pages))).isBetween(10, 11);
        assertThat(concurrencyUnderLoad(PAGE, pages -> Duration.ofMillis(400L * pages))).isEqualTo(1);
    }

    @Test
    void distanceAloneDoesNotCloseTheWindow() {
        IntFunction<Duration> roundTripsOnly = _ -> Duration.ofMillis(1_300);
        assertThat(concurrencyUnderLoad(TRANSACTION, roundTripsOnly)).isEqualTo(1);

        distance = Duration.ofMillis(100);
        assertThat(concurrencyUnderLoad(TRANSACTION, roundTripsOnly)).isEqualTo(48);
    }

    @Test
    void theWindowDoesNotGrowBeyondTwiceItsUse() {
        for (int i = 0; i < 100; i++) {
            request("a", PAGE).close();
        }

        assertThat(window.limit()).isEqualTo(2 * PAGE.bytes());
    }

    @Test
    void blockedOperationsNeitherHoldNorShrinkTheWindowOfOthers() {
        request("warm-up", PAGE).close();
        request("warm-up", PAGE).close();
        long limit = window.limit();
        List<Ticket> blocked = new ArrayList<>();
        for (String client : List.of("a", "b", "c", "a", "b", "c")) {
            blocked.add(request(client, PAGE));
            blocked.getLast().markBlocked();
        }

        assertThat(request("healthy", PAGE).admitted()).isCompleted();
        assertThat(request("healthy", PAGE).admitted()).isCompleted();
        nanos.addAndGet(DEADLINE.toNanos());
        blocked.forEach(Ticket::close);
        assertThat(window.limit()).isEqualTo(limit);
    }

    @Test
    void aClientCannotPileUpBlockedOperations() {
        IntStream.range(0, 48).forEach(_ -> request("a", PAGE).markBlocked());

        assertThat(order).hasSize(2);
        assertThat(request("b", PAGE).admitted()).isCompleted();
    }

    @Test
    void manyClientsCannotPileUpBlockedOperations() {
        IntStream.range(0, 48).forEach(client -> request("client-" + client, TRANSACTION).markBlocked());

        assertThat(order).hasSizeLessThan(10);
    }

    @Test
    void leavesHalfOfTheConcurrentRequestsToSmallOnes() {
        WorkWindow narrow = newWindow(8);

        assertThat(List.of("a", "a", "a", "b", "b", "c")).extracting(
                client -> narrow.request(client, LINE, Priority.NORMAL).admitted().isDone())
                .containsExactly(true, true, false, true, true, false);
    }

    @Test
    void reportsHowLongNoOperationHasEndedInTime() {
        IntStream.range(0, 4).forEach(_ -> request("a", PAGE));
        endOldest();
        assertThat(window.timeWithoutProgress()).isEqualTo(DEADLINE);

        running.remove().close();
        assertThat(window.timeWithoutProgress()).isZero();
    }

    /** Keeps 48 requests open, whose time depends on how many run, and returns how many run in the end. */
    private int concurrencyUnderLoad(Cost cost, IntFunction<Duration> time) {
        IntStream.range(0, 48).forEach(_ -> request("busy", cost));
        for (int round = 0; round < 50; round++) {
            List<Ticket> ending = List.copyOf(running);
            running.clear();
            nanos.addAndGet(time.apply(ending.size()).toNanos());
            for (Ticket ticket : ending) {
                ticket.close();
                request("busy", cost);
            }
        }
        int concurrency = running.size();
        while (!running.isEmpty()) {
            running.remove().cancel();
        }
        return concurrency;
    }

    private WorkWindow newWindow(int maxInFlight) {
        return new WorkWindow(DEADLINE, maxInFlight,
                new FixedDelays(() -> distance, () -> Duration.ofNanos(nanos.get()), () -> Instant.EPOCH), nanos::get);
    }

    private Ticket request(String client, Cost cost) {
        Ticket ticket = window.request(client, cost, Priority.NORMAL);
        var _ = ticket.admitted().thenRun(() -> {
            order.add(client);
            running.add(ticket);
        });
        return ticket;
    }

    /** The operation has taken so long that the window stays at its smallest. */
    private void endOldest() {
        nanos.addAndGet(DEADLINE.toNanos());
        running.remove().close();
    }
}
