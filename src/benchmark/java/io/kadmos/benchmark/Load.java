package io.kadmos.benchmark;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Clients that ask all nodes for a while, each over a connection of its own, and check what they read. */
final class Load {

    private static final int FILLING_CLIENTS = 6;
    private static final int FILLING_ATTEMPTS = 10;
    private static final int DIGITS = 3;

    private final List<Integer> ports;
    private final LoadOptions options;
    private final Duration retryAfter;

    Load(List<Integer> ports, LoadOptions options) {
        this(ports, options, Duration.ZERO);
    }

    /** Clients that wait for so long when a node has refused them. */
    Load(List<Integer> ports, LoadOptions options, Duration retryAfter) {
        this.retryAfter = retryAfter;
        this.ports = ports;
        this.options = options;
    }

    /**
     * What happened.
     *
     * @param latencies of the right answers, in microseconds. With a rate they count from when the request was due: a
     *     client that waits for a slow answer does not leave out the requests that it would have sent meanwhile
     * @param refusals the same of the answers 503
     * @param wrong other errors, and answers with other values than were written
     * @param cutOff requests whose connections ended without an answer
     * @param longestGap the longest time in which one of the nodes gave no client a right answer
     * @param fewest the requests of the client that had the fewest
     */
    record Outcome(Histogram latencies, Histogram refusals, long wrong, long cutOff, Duration longestGap,
            Duration elapsed, long fewest) {}

    /** What happens to all clients. Callable from any thread. */
    private record Tally(Histogram latencies, Histogram refusals, LongAdder wrong, LongAdder cutOff, List<Gaps> gaps) {}

    /** The times between the answers of one node. Callable from any thread. */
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
        Tally tally = new Tally(new ConcurrentHistogram(DIGITS), new ConcurrentHistogram(DIGITS), new LongAdder(),
                new LongAdder(),
                Stream.generate(Gaps::new).limit(Math.min(ports.size(), options.connections())).toList());
        List<Long> responded = sideBySide(options.connections(),
                client -> () -> run(sessions.get(client), client, startNanos, span, tally));
        return new Outcome(tally.latencies(), tally.refusals(), tally.wrong().sum(), tally.cutOff().sum(),
                Collections.max(tally.gaps().stream().map(Gaps::longest).toList()),
                Duration.ofNanos(System.nanoTime() - startNanos), Collections.min(responded));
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

    /** Returns how many right answers the client had. */
    private long run(Session session, int client, long startNanos, Duration span, Tally tally) throws IOException {
        SplittableRandom random = new SplittableRandom(startNanos + client); // other keys in each round
        long responded = 0;
        long endNanos = startNanos + span.toNanos();
        try (session) {
            long dueNanos = due(startNanos, client, 0);
            for (long request = 1; dueNanos < endNanos; request++) {
                if (isAnswered(session, random, dueNanos, tally)) {
                    tally.gaps().get(client % ports.size()).responded();
                    responded++;
                } else {
                    LockSupport.parkNanos(Math.min(retryAfter.toNanos(), endNanos - System.nanoTime()));
                }
                dueNanos = due(startNanos, client, request);
            }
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
