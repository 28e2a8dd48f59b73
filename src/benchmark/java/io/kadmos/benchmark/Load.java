package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/** Clients that ask all nodes for a while, each over a connection of its own, and check what they read. */
final class Load {

    private static final int FILLING_CLIENTS = 6;
    private static final int FILLING_ATTEMPTS = 10;
    private static final int DIGITS = 3;

    private final List<Integer> ports;
    private final LoadOptions options;

    Load(List<Integer> ports, LoadOptions options) {
        this.ports = ports;
        this.options = options;
    }

    /**
     * What happened.
     *
     * @param latencies of the right answers, in microseconds. With a rate they count from when the request was due: a
     *     client that waits for a slow answer does not leave out the requests that it would have sent meanwhile
     * @param wrong answers that were refusals, or other values than were written
     * @param longestGap the longest time between two right answers, whichever clients had them
     * @param fewest the requests of the client that had the fewest
     */
    record Outcome(Histogram latencies, long wrong, Duration longestGap, Duration elapsed, long fewest) {}

    /** What happened to one client. */
    private record Tally(Histogram latencies, long wrong) {}

    /** The times between the answers to all clients. Callable from any thread. */
    private static final class Gaps {

        private final AtomicLong latestNanos = new AtomicLong(System.nanoTime());
        private final LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);

        void answered() {
            long nowNanos = System.nanoTime();
            longestNanos.accumulate(nowNanos - latestNanos.getAndAccumulate(nowNanos, Math::max));
        }

        Duration longest() {
            return Duration.ofNanos(Math.max(longestNanos.get(), System.nanoTime() - latestNanos.get()));
        }
    }

    /** Writes every key once, so that no read misses. */
    void fill() throws InterruptedException {
        sideBySide(FILLING_CLIENTS, client -> () -> {
            try (Session session = new Session(Work.BATCH, client, ports, options)) {
                int size = Session.OPERATIONS_OF_A_BATCH;
                for (int from = client * size; from < options.keys(); from += FILLING_CLIENTS * size) {
                    fill(session, IntStream.range(from, Math.min(from + size, options.keys())).toArray());
                }
            }
            return client;
        });
    }

    /** Nodes that have just started may miss a deadline. */
    private static void fill(Session session, int[] keys) throws IOException {
        for (int attempt = 1; !session.write(keys); attempt++) {
            if (attempt == FILLING_ATTEMPTS) {
                throw new IOException("the keys from " + Session.name(keys[0]) + " on could not be written");
            }
        }
    }

    /** Does one kind of work for so long. */
    Outcome run(Work work, Duration span) throws InterruptedException {
        List<Session> sessions = sideBySide(options.connections(),
                client -> () -> new Session(work, client, ports, options));
        long startNanos = System.nanoTime(); // no request is due while clients connect
        Gaps gaps = new Gaps();
        List<Tally> clients = sideBySide(options.connections(),
                client -> () -> run(sessions.get(client), client, startNanos, span, gaps));
        Histogram latencies = new Histogram(DIGITS);
        long wrong = 0;
        for (Tally client : clients) {
            latencies.add(client.latencies());
            wrong += client.wrong();
        }
        return new Outcome(latencies, wrong, gaps.longest(), Duration.ofNanos(System.nanoTime() - startNanos),
                clients.stream().mapToLong(client -> client.latencies().getTotalCount()).min().orElse(0));
    }

    private static <T> List<T> sideBySide(int clients, IntFunction<Callable<T>> task) throws InterruptedException {
        try (ExecutorService threads = Executors.newFixedThreadPool(clients)) {
            List<T> results = new ArrayList<>();
            for (Future<T> client : threads.invokeAll(IntStream.range(0, clients).mapToObj(task).toList())) {
                results.add(client.get());
            }
            return results;
        } catch (ExecutionException e) {
            throw new IllegalStateException("a client has failed", e.getCause());
        }
    }

    private Tally run(Session session, int client, long startNanos, Duration span, Gaps gaps) throws IOException {
        SplittableRandom random = new SplittableRandom(startNanos + client); // other keys in each round
        Histogram latencies = new Histogram(DIGITS);
        long wrong = 0;
        long endNanos = startNanos + span.toNanos();
        try (session) {
            long dueNanos = due(startNanos, client, 0);
            for (long request = 1; dueNanos < endNanos; request++) {
                Session.Done done = session.next(random, dueNanos);
                if (done.isRight()) {
                    gaps.answered();
                    latencies.recordValue(Math.max(1, (System.nanoTime() - done.sinceNanos()) / 1_000));
                } else {
                    wrong++;
                }
                dueNanos = due(startNanos, client, request);
            }
        }
        return new Tally(latencies, wrong);
    }

    /** Waits until the next request of a client is due. Without a rate that is now. */
    private long due(long startNanos, int client, long request) {
        if (options.rate() == 0) {
            return System.nanoTime();
        }
        double place = (double) request * options.connections() + client;
        long due = startNanos + (long) (place * Duration.ofSeconds(1).toNanos() / options.rate());
        for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
        return due;
    }
}
