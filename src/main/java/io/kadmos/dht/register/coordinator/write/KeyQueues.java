package io.kadmos.dht.register.coordinator.write;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.FailureCause;
import io.kadmos.dht.register.NotApplied.Reason;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.write.ProposalRun.Ending;
import io.kadmos.dht.register.coordinator.write.ProposalRun.Seen;
import io.kadmos.dht.register.coordinator.write.RegisterOperation.Result;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Runs at most one proposal per key at a time, so that the gateway does not preempt itself. Other proposals for the key
 * wait in a FIFO queue of limited length. A proposal leaves the queue early at its deadline, or when another proposal
 * has shown that its condition does not hold, or has decided it (protocol.md R10, R29). Event loop only.
 */
public final class KeyQueues {

    /** Maximum queue length: about as many proposals as one key completes within a request deadline. */
    static final int MAX_WAITING = 256;
    /** The most queued writes that one round decides. Each may need a lookup. */
    private static final int MAX_SHARING = 31;

    private final Map<Key, Queue<Waiting>> queues = new HashMap<>();

    /**
     * A proposal that is ready to run.
     *
     * @param done receives the result if the proposal never runs
     */
    public record Turn(RegisterOperation operation, Runnable task, Consumer<Ending> done) {

        /**
         * Reports the failure of a proposal that has not run in this turn. An operation that has met a lock enters
         * again, and may have sent an ACCEPT before.
         */
        private void fail(FailureCause reason) {
            done.accept(Ending.failed(operation, reason));
        }
    }

    /** A queued proposal. Its timer removes it from the queue at its deadline. */
    private static final class Waiting {

        private final Turn turn;
        /** The uptime at which it arrived. */
        private final Duration since;
        private final Deadline deadline;
        private EventLoop.Timer waitLimit = () -> {};

        private Waiting(Turn turn, Deadline deadline) {
            this.turn = turn;
            this.since = deadline.loop().uptime();
            this.deadline = deadline;
        }
    }

    /**
     * Runs a proposal immediately if the key is idle, and queues it otherwise. The proposal fails if the queue is full,
     * or if the deadline passes in the queue.
     */
    public void enter(Key key, Deadline deadline, Turn turn) {
        Queue<Waiting> line = queues.get(key);
        if (line == null) {
            queues.put(key, new ArrayDeque<>(0));
            turn.task.run();
            return;
        }
        if (line.size() >= MAX_WAITING) {
            turn.fail(Reason.OVERLOADED);
            return;
        }
        Waiting waiting = new Waiting(turn, deadline);
        waiting.waitLimit = deadline.whenPassed(() -> {
            line.remove(waiting);
            turn.fail(Reason.TIMED_OUT);
        });
        line.add(waiting);
        deadline.traceContention();
    }

    /** Takes the turn of a key if it is idle. The caller must then {@link #leave(Key)}. */
    public boolean enterIfIdle(Key key) {
        return queues.putIfAbsent(key, new ArrayDeque<>(0)) == null;
    }

    /** Whether proposals wait for a key. */
    public boolean hasWaiting(Key key) {
        Queue<Waiting> line = queues.get(key);
        return line != null && !line.isEmpty();
    }

    /** The queued writes that may share a round of the running proposal, oldest first. */
    List<Write> shareableWrites(Key key) {
        Queue<Waiting> line = queues.get(key);
        if (line == null || line.isEmpty()) {
            return List.of();
        }
        return line.stream().filter(waiting -> !waiting.deadline.hasPassed()).map(waiting -> waiting.turn.operation)
                .filter(Write.class::isInstance).map(Write.class::cast).filter(Write::isShareable).limit(MAX_SHARING)
                .toList();
    }

    /** Ends a write that the running proposal has decided, unless the write has left the queue at its deadline. */
    void endQueued(Key key, Write write, Ending ending) {
        Queue<Waiting> line = Objects.requireNonNull(queues.get(key));
        line.stream().filter(waiting -> waiting.turn.operation.equals(write)).findFirst().ifPresent(waiting -> {
            line.remove(waiting);
            waiting.waitLimit.cancel();
            waiting.turn.done.accept(ending);
        });
    }

    /** Signals that the running proposal of a key has ended. The next queued proposal runs immediately. */
    public void leave(Key key, Ending ending) {
        Queue<Waiting> line = queues.get(key);
        if (line != null && !line.isEmpty() && ending instanceof Ending.Succeeded success
                && success.seen() != null) {
            refuse(line, success.seen(), success);
        }
        leave(key);
    }

    /** The same for a proposal that has not observed the key's version. */
    public void leave(Key key) {
        Queue<Waiting> line = queues.get(key);
        Waiting next = line == null ? null : line.poll();
        if (next == null) {
            queues.remove(key);
        } else {
            next.waitLimit.cancel();
            next.turn.task.run();
        }
    }

    /**
     * Fails the waiting writes whose condition does not hold for the version that a run has seen. Of many conditional
     * writes to one key, one succeeds. The others can fail without a round of their own.
     */
    private static void refuse(Queue<Waiting> line, Seen seen, Ending.Succeeded success) {
        Ending refusal = new Ending.Succeeded(new Result.Failed(seen.version()), success.durable(), success.replicas(),
                null);
        List<Waiting> refused = line.stream().filter(waiting -> hasWaited(waiting.since, seen)
                && waiting.turn.operation.isRefusedBy(seen.version())).toList();
        line.removeAll(refused);
        refused.forEach(waiting -> {
            assert !waiting.turn.operation.isSent() : "only a round can refuse a write that was sent (R10)";
            waiting.waitLimit.cancel();
            waiting.turn.done.accept(refusal);
        });
    }

    /**
     * Whether a proposal was already waiting when the key was observed, so that it can be linearized at that moment.
     */
    private static boolean hasWaited(Duration since, Seen seen) {
        return since.compareTo(seen.since()) < 0;
    }
}
