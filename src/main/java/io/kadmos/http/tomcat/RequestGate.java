package io.kadmos.http.tomcat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts the requests of a port in their order of arrival, a limited number at a time. More concurrent requests would
 * complete no sooner, but each would need its own buffers, and the node would reject and retry their calls to its
 * peers. A waiting request stays in the kernel's socket buffer. The gate never rejects a request.
 *
 * <p>
 * Slow clients and slots without a quorum must not block other requests, so a request stops counting once it has taken
 * much longer than the fastest quarter of recent requests. A fixed limit would not do: when the CPU is the bottleneck,
 * all requests are slow, and admitting more would make them slower still. Thread-safe.
 */
final class RequestGate implements Executor {

    /** Half of the calls that a node may have open to one peer, because the slowest replica responds later. */
    static final int MAX_RUNNING = 128;
    static final Duration MIN_TURN = Duration.ofMillis(100);
    static final Duration MAX_TURN = Duration.ofSeconds(1);
    /** After this time a request starts regardless, so that the node's other limits can reject it. */
    static final Duration MAX_WAIT = Duration.ofSeconds(5);

    private static final int TURN_FACTOR = 4;
    /** The estimate of the quartile moves up by this fraction per request, and down three times as fast. */
    private static final int STEP_DIVISOR = 64;
    private static final ScopedValue<Turn> CURRENT = ScopedValue.newInstance();

    private final Executor threads;
    private final Executor timer;
    private final LongSupplier nanoTime;
    private final Queue<Turn> waiting = new ArrayDeque<>();
    /** The oldest comes first. */
    private final SequencedSet<Turn> running = new LinkedHashSet<>();
    private long turnNanos = MIN_TURN.toNanos();
    private boolean isCheckScheduled;

    /**
     * Creates a gate. It does not limit the number of waiting tasks, because each belongs to a connection.
     *
     * @param timer runs a task after a small part of {@link #MIN_TURN}
     */
    RequestGate(Executor threads, Executor timer, LongSupplier nanoTime) {
        this.threads = threads;
        this.timer = timer;
        this.nanoTime = nanoTime;
    }

    /** Stops counting the request of this thread, because it will wait for a long time without doing any work. */
    static void stepAside() {
        if (CURRENT.isBound()) {
            CURRENT.get().end(false);
        }
    }

    private final class Turn implements Runnable {

        private final Runnable task;
        /** When the request arrived or, once it runs, when it started. */
        private long sinceNanos = nanoTime.getAsLong();
        private boolean hasEnded;

        private Turn(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            try {
                ScopedValue.where(CURRENT, this).run(task);
            } finally {
                end(true);
            }
        }

        private void end(boolean isComplete) {
            if (!hasEnded) {
                hasEnded = true;
                leave(this, isComplete);
                startWaiting();
            }
        }
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            waiting.add(new Turn(task));
        }
        startWaiting();
    }

    private void startWaiting() {
        for (Turn next = admit(); next != null; next = admit()) {
            threads.execute(next);
        }
    }

    private synchronized void leave(Turn turn, boolean isComplete) {
        running.remove(turn);
        if (isComplete) {
            long step = turnNanos / STEP_DIVISOR;
            boolean wasFast = TURN_FACTOR * (nanoTime.getAsLong() - turn.sinceNanos) < turnNanos;
            turnNanos = Math.clamp(turnNanos + (wasFast ? -3 * step : step), MIN_TURN.toNanos(),
                    MAX_TURN.toNanos());
        }
    }

    private synchronized @Nullable Turn admit() {
        Turn next = waiting.peek();
        if (next == null) {
            return null;
        }
        long nowNanos = nanoTime.getAsLong();
        if (running.size() >= MAX_RUNNING) {
            if (nowNanos - running.getFirst().sinceNanos < turnNanos
                    && nowNanos - next.sinceNanos < MAX_WAIT.toNanos()) {
                scheduleCheck();
                return null;
            }
            running.removeFirst();
        }
        next.sinceNanos = nowNanos;
        running.add(waiting.remove());
        return next;
    }

    private void scheduleCheck() {
        if (!isCheckScheduled) {
            isCheckScheduled = true;
            timer.execute(() -> {
                synchronized (this) {
                    isCheckScheduled = false;
                }
                startWaiting();
            });
        }
    }
}
