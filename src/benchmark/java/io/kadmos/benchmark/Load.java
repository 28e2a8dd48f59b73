package io.kadmos.benchmark;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Clients that send requests to all nodes for a given time and verify what they read, one connection each. */
final class Load {

    private static final int FILLING_CLIENTS = 6;
    private static final int FILLING_CLIENTS_WITHOUT_BATCHES = 96;
    private static final int FILLING_ATTEMPTS = 10;
    private static final int DIGITS = 3;
    /** Thousands of platform threads would take a third of the machine from the nodes. */
    private static final int MAX_PLATFORM_THREADS = 100;

    private final List<Integer> ports;
    private final LoadOptions options;
    private final Duration retryAfter;
    private volatile boolean isStopped;

    Load(List<Integer> ports, LoadOptions options) {
        this(ports, options, Duration.ZERO);
    }

    /** Creates clients that wait for {@code retryAfter} after a node rejects a request. */
    Load(List<Integer> ports, LoadOptions options, Duration retryAfter) {
        this.retryAfter = retryAfter;
        this.ports = ports;
        this.options = options;
    }

    /**
     * The result of a run.
     *
     * @param latencies latencies of correct responses, in microseconds. At a fixed rate they are measured from the
     *     scheduled send time, so that a slow response does not hide the requests that it delayed (coordinated
     *     omission)
     * @param refusals latencies of 503 and 520 responses, measured in the same way
     * @param wrong the number of other errors and of responses with a value that differs from the one written
     * @param cutOff the number of requests whose connection closed without a response
     * @param longestGap the longest interval in which one of the nodes returned no correct response to any client
     * @param fewest the lowest request count of any client
     */
    record Outcome(Histogram latencies, Histogram refusals, long wrong, long cutOff, Duration longestGap,
            Duration elapsed, long fewest) {

        long failed() {
            return refusals.getTotalCount() + wrong + cutOff;
        }
    }

    /** Statistics shared by all clients. Thread-safe. */
    private record Tally(Histogram latencies, Histogram refusals, LongAdder wrong, LongAdder cutOff, List<Gaps> gaps) {

        void addFailuresOf(Tally other) {
            refusals.add(other.refusals);
            wrong.add(other.wrong.sum());
            cutOff.add(other.cutOff.sum());
        }

        Outcome outcome(long startNanos, long fewest) {
            return new Outcome(latencies, refusals, wrong.sum(), cutOff.sum(),
                    Collections.max(gaps.stream().map(Gaps::longest).toList()),
                    Duration.ofNanos(System.nanoTime() - startNanos), fewest);
        }
    }

    /** Tracks the longest interval between the responses of one node. Thread-safe. */
    private static final class Gaps {

        private final AtomicLong latestNanos = new AtomicLong(System.nanoTime());
        private final LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);

        void responded() {
            long nowNanos = System.nanoTime();
            longestNanos.accumulate(nowNanos - latestNanos.getAndAccumulate(nowNanos, Math::max));
        }

        Duration longest() {
            return Duration.ofNanos(Math.max(longestNanos.get(), System.nanoTime() - latestNanos.get()));
        }
    }

    /** Writes every key once, so that no read misses. */
    void fill() throws InterruptedException {
        int clients = options.store().isKadmos() ? FILLING_CLIENTS : FILLING_CLIENTS_WITHOUT_BATCHES;
        int keys = options.works().contains(Work.YCSB_A_PLAIN) ? 2 * options.keys() : options.keys();
        sideBySide(clients, client -> () -> {
            try (Session session = new Session(Work.BATCH, client, ports, options)) {
                int size = Session.OPERATIONS_OF_A_BATCH;
                for (int from = client * size; from < keys; from += clients * size) {
                    fill(session, IntStream.range(from, Math.min(from + size, keys)).toArray());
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

    /** Ends the current run early. */
    void stop() {
        isStopped = true;
    }

    /** Runs one workload for the given duration. */
    Outcome run(Work work, Duration span) throws InterruptedException {
        return run(work, Duration.ZERO, () -> {}, span);
    }

    /** Runs a lead-in, the callback and then the workload, on the same connections. Failures count in both parts. */
    Outcome run(Work work, Duration leadIn, Runnable afterLeadIn, Duration span) throws InterruptedException {
        List<Session> sessions = sideBySide(options.connections(),
                client -> () -> new Session(work, client, ports, options));
        Tally early = newTally();
        sideBySide(options.connections(),
                client -> () -> send(sessions.get(client), client, System.nanoTime(), leadIn, early));
        afterLeadIn.run();
        long startNanos = System.nanoTime(); // start the schedule after the clients have connected
        Tally tally = newTally();
        tally.addFailuresOf(early);
        List<Long> responded = sideBySide(options.connections(),
                client -> () -> run(sessions.get(client), client, startNanos, span, tally));
        return tally.outcome(startNanos, Collections.min(responded));
    }

    /** Runs one client, which sends a request of each workload in turn. */
    Map<Work, Outcome> runInTurn(List<Work> works, Duration span) throws InterruptedException {
        // The schedule of a fixed rate lets the connections take turns.
        Load shared = new Load(ports.subList(0, 1), options.withRate(works.size(), options.rate()));
        List<Session> sessions = sideBySide(works.size(), i -> () -> new Session(works.get(i), 0, ports, options));
        long startNanos = System.nanoTime();
        return sideBySide(works.size(), i -> () -> {
            Tally tally = shared.newTally();
            long responded = shared.run(sessions.get(i), i, startNanos, span, tally);
            return Map.entry(works.get(i), tally.outcome(startNanos, responded));
        }).stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private Tally newTally() {
        return new Tally(new ConcurrentHistogram(DIGITS), new ConcurrentHistogram(DIGITS), new LongAdder(),
                new LongAdder(),
                Stream.generate(Gaps::new).limit(Math.min(ports.size(), options.connections())).toList());
    }

    static <T> List<T> sideBySide(int clients, IntFunction<Callable<T>> task) throws InterruptedException {
        try (ExecutorService threads = clients > MAX_PLATFORM_THREADS
                ? Executors.newVirtualThreadPerTaskExecutor()
                : Executors.newFixedThreadPool(clients)) {
            List<T> results = new ArrayList<>();
            for (Future<T> client : threads.invokeAll(IntStream.range(0, clients).mapToObj(task).toList())) {
                results.add(client.get());
            }
            return results;
        } catch (ExecutionException e) {
            throw new IllegalStateException("a client has failed", e.getCause());
        }
    }

    /** Runs one client and returns its number of correct responses. */
    private long run(Session session, int client, long startNanos, Duration span, Tally tally) throws IOException {
        try (session) {
            return send(session, client, startNanos, span, tally);
        }
    }

    private long send(Session session, int client, long startNanos, Duration span, Tally tally) throws IOException {
        SplittableRandom random = new SplittableRandom(startNanos + client); // different keys in each round
        long responded = 0;
        long endNanos = startNanos + span.toNanos();
        long dueNanos = due(startNanos, client, 0);
        for (long request = 1; dueNanos < endNanos && !isStopped; request++) {
            if (isAnswered(session, random, dueNanos, tally)) {
                tally.gaps().get(client % ports.size()).responded();
                responded++;
            } else {
                LockSupport.parkNanos(Math.min(retryAfter.toNanos(), endNanos - System.nanoTime()));
            }
            dueNanos = due(startNanos, client, request);
        }
        return responded;
    }

    private static boolean isAnswered(Session session, SplittableRandom random, long dueNanos, Tally tally)
            throws IOException {
        try {
            Session.Done done = session.next(random, dueNanos);
            long micros = Math.max(1, (System.nanoTime() - done.sinceNanos()) / 1_000);
            if (done.isRight()) {
                tally.latencies().recordValue(micros);
            } else if (session.wasRefused()) {
                tally.refusals().recordValue(micros);
            } else {
                tally.wrong().increment();
            }
            return done.isRight();
        } catch (EOFException | SocketException _) {
            tally.cutOff().increment();
            session.close();
            return false;
        }
    }

    /** Waits until a client's next request is due. Without a fixed rate, the request is due immediately. */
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
