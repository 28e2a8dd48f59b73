package io.kadmos.dht.register.coordinator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.register.NotApplied.Reason;
import io.kadmos.dht.register.coordinator.QuorumReads.Request;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.runtime.EventLoop.Timer;

/**
 * Lets the plain reads of a popular key share runs, so that its replicas do not serve the reads of the whole cluster
 * (protocol.md R32).
 *
 * <p>
 * A run that has begun may return a value that was replaced before a later read arrived, so no read ever joins it.
 * Instead, while a key has {@link #PROMPT_RUNS} runs, further reads wait briefly, and all that have waited share the
 * next run. That run lies within each of them, so its result is linearizable for each. Event loop only.
 */
final class ReadCoalescer {

    /** This many runs of a key start at once, so that a few readers never wait. */
    static final int PROMPT_RUNS = 2;
    /** A read waits for this fraction of an unloaded round trip. */
    private static final int WAIT_DIVISOR = 8;
    /** A read waits for at most this fraction of its time, which sets the rate of runs at overloaded replicas. */
    private static final int DEADLINE_DIVISOR = 4;

    private final GatewayContext gateway;
    private final QuorumReads reads;
    /** The keys that have a run. */
    private final Map<Key, Line> lines = new HashMap<>();

    ReadCoalescer(GatewayContext gateway, QuorumReads reads) {
        this.gateway = gateway;
        this.reads = reads;
    }

    private static final class Line {

        private final List<Reader> waiting = new ArrayList<>();
        private Timer nextRun = () -> {};
        /** When each run in progress began, the oldest first. */
        private final List<Duration> runs = new ArrayList<>();
    }

    /** A read that shares a run. That run has the latest deadline of its readers, so each needs its own timer. */
    private static final class Reader {

        private final Deadline deadline;
        private final Consumer<Observation> done;
        private Timer timeout = () -> {};
        private boolean hasEnded;

        Reader(Deadline deadline, Consumer<Observation> done) {
            this.deadline = deadline;
            this.done = done;
        }

        void end(Observation seen) {
            if (!hasEnded) {
                hasEnded = true;
                timeout.cancel();
                done.accept(seen);
            }
        }
    }

    void read(Key key, Deadline deadline, Consumer<Observation> done) {
        Line line = lines.computeIfAbsent(key, _ -> new Line());
        if (line.runs.size() < PROMPT_RUNS && line.waiting.isEmpty()) {
            run(key, deadline, done);
            return;
        }
        Reader reader = new Reader(deadline, done);
        reader.timeout = deadline.whenPassed(() -> request(key, deadline, reader::end).fail(Reason.TIMED_OUT));
        line.waiting.add(reader);
        if (line.waiting.size() == 1) {
            line.nextRun = gateway.loop().schedule(waitFor(key, line, deadline), () -> runWaiting(key, line));
        }
    }

    /**
     * Distance alone adds little wait. Queues and competing writes add all the time by which they have delayed the
     * oldest run so far, so that more reads share a run as soon as the replicas need it. A run that is stuck must not
     * use up the time of the reads behind it.
     */
    private Duration waitFor(Key key, Line line, Deadline deadline) {
        Duration distance = gateway.distanceToQuorum(key);
        Duration delay = gateway.loop().uptime().minus(line.runs.getFirst()).minus(distance);
        Duration wait = distance.dividedBy(WAIT_DIVISOR).plus(delay.isNegative() ? Duration.ZERO : delay);
        Duration limit = deadline.share(DEADLINE_DIVISOR);
        return wait.compareTo(limit) < 0 ? wait : limit;
    }

    private void runWaiting(Key key, Line line) {
        line.nextRun.cancel();
        List<Reader> readers = List.copyOf(line.waiting);
        line.waiting.clear();
        runShared(key, readers);
    }

    /**
     * Runs one read for all the readers, with the latest of their deadlines. The run also has the trace of the reader
     * whose deadline it uses.
     */
    private void runShared(Key key, List<Reader> readers) {
        Deadline latest = readers.stream().map(reader -> reader.deadline).max(Comparator.comparing(Deadline::at))
                .orElseThrow();
        run(key, latest, seen -> deliver(key, readers.stream().filter(reader -> !reader.hasEnded).toList(), seen));
    }

    /**
     * Passes the result to as many readers as its permit covers. Each reader reserves the memory of the value, whereas
     * the run's permit covers one value of the largest size. The readers beyond that size therefore get runs of their
     * own, which wait for permits like unshared reads.
     */
    private void deliver(Key key, List<Reader> readers, Observation seen) {
        int bytes = seen instanceof Observation.Seen(var held) && held.body() != null
                ? held.body().value().length()
                : 0;
        int served = Math.max(1, Body.MAX_VALUE_BYTES / Math.max(1, bytes));
        readers.stream().limit(served).forEach(reader -> reader.end(seen));
        readers.stream().skip(served).gather(Gatherers.windowFixed(served)).forEach(rest -> runShared(key, rest));
    }

    private void run(Key key, Deadline deadline, Consumer<Observation> done) {
        Line line = lines.computeIfAbsent(key, _ -> new Line());
        Duration began = gateway.loop().uptime();
        line.runs.add(began);
        reads.read(request(key, deadline, seen -> {
            line.runs.remove(began);
            if (line.runs.isEmpty() && line.waiting.isEmpty()) {
                lines.remove(key);
            } else if (line.runs.isEmpty()) {
                runWaiting(key, line);
            }
            done.accept(seen);
        }));
    }

    private Request request(Key key, Deadline deadline, Consumer<Observation> done) {
        return new Request(gateway, key, LockHandler.LOWEST_PRIORITY, deadline, done);
    }
}
