package io.kadmos.dht.register.transaction;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Runs the transactions of one gateway that share a key one after another, in the order of their arrival (protocol.md
 * X9). Otherwise all of them would compete for each lock that is released, and abort each other. Safety does not depend
 * on this class. Event loop only.
 */
public final class TransactionQueue {

    /** A transaction that takes longer, perhaps because one of its keys has no quorum, no longer delays the others. */
    private static final Duration MAX_TURN = Duration.ofMillis(500);
    /** A transaction needs this fraction of its time to run. Otherwise a long queue would start each one too late. */
    private static final int RESERVE_DIVISOR = 4;

    private final EventLoop loop;
    private final Map<Key, SequencedSet<Turn>> queues = new HashMap<>();

    public TransactionQueue(EventLoop loop) {
        this.loop = loop;
    }

    /**
     * Queues a transaction. Neither callback runs before this method returns.
     *
     * @param start runs when all earlier transactions on these keys have left
     * @param tooLate runs instead if too little time is left
     */
    Turn enter(Collection<Key> keys, Deadline deadline, Runnable start, Runnable tooLate) {
        Turn turn = new Turn(List.copyOf(keys), start);
        keys.forEach(key -> queues.computeIfAbsent(key, _ -> new LinkedHashSet<>()).add(turn));
        turn.startIfFirst();
        if (!turn.hasStarted) {
            deadline.traceContention();
            turn.limit = loop.schedule(deadline.remaining().minus(deadline.share(RESERVE_DIVISOR)), () -> {
                turn.leave();
                tooLate.run();
            });
        }
        return turn;
    }

    /** The place of one transaction in the queues of its keys. */
    final class Turn {

        private final List<Key> keys;
        private final Runnable start;
        private boolean hasStarted;
        /** Ends the wait, or else the turn. */
        private EventLoop.Timer limit = () -> {};

        Turn(List<Key> keys, Runnable start) {
            this.keys = keys;
            this.start = start;
        }

        boolean isWaiting() {
            return !hasStarted;
        }

        private void startIfFirst() {
            if (!hasStarted
                    && keys.stream().allMatch(key -> Objects.requireNonNull(queues.get(key)).getFirst().equals(this))) {
                hasStarted = true;
                limit.cancel();
                limit = loop.schedule(MAX_TURN, this::leave);
                loop.execute(start);
            }
        }

        /** Ends the turn, and starts the turns that waited for it. May be repeated. */
        void leave() {
            limit.cancel();
            Set<Turn> next = new LinkedHashSet<>();
            for (Key key : keys) {
                SequencedSet<Turn> queue = queues.get(key);
                if (queue == null || !queue.remove(this)) {
                    return;
                }
                if (queue.isEmpty()) {
                    queues.remove(key);
                } else {
                    next.add(queue.getFirst());
                }
            }
            next.forEach(Turn::startIfFirst);
        }
    }
}
