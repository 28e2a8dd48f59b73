package io.kadmos.dht.register.coordinator;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.GatewayContext;

/**
 * Paces the single writes of batches and imports by their slowest working replica (protocol.md R28).
 *
 * <p>
 * A write ends when a quorum has accepted it. Without pacing, the two faster members would set the rate, the calls to
 * the third would reach their limit, and it would miss every further ACCEPT until repair. Event loop only.
 */
final class BulkWrites {

    /** Each may add two calls to a member that is about to become busy, and all of them must fit below its limit. */
    static final int MAX_RUNNING = 64;
    private static final Duration POLL = Duration.ofMillis(2);

    private final GatewayContext gateway;
    /** A write that comes from a group has less time left than those that arrived before it. */
    private final Queue<Waiting> line = new PriorityQueue<>(Comparator.comparing(Waiting::latest));
    private int running;
    private boolean isAdmitting;
    private boolean isPolling;

    /** @param latest the uptime at which the write starts in any case */
    private record Waiting(Key key, Duration latest, Runnable write) {}

    BulkWrites(GatewayContext gateway) {
        this.gateway = gateway;
    }

    /**
     * Starts a write when no member of its key is busy, and at the latest after half of its time.
     *
     * @param write receives the listener for its outcome
     */
    void run(Key key, Deadline deadline, Consumer<WriteOutcome> done, Consumer<Consumer<WriteOutcome>> write) {
        line.add(new Waiting(key, gateway.loop().uptime().plus(deadline.share(2)), () -> write.accept(outcome -> {
            ended();
            done.accept(outcome);
        })));
        admit();
    }

    /** The number of writes that run or wait. */
    int count() {
        return running + line.size();
    }

    private void admit() {
        if (isAdmitting) {
            return;
        }
        isAdmitting = true;
        try {
            while (!line.isEmpty() && mayStart(line.element())) {
                running++;
                line.remove().write().run();
            }
        } finally {
            isAdmitting = false;
            poll();
        }
    }

    private void ended() {
        running--;
        admit();
    }

    private boolean mayStart(Waiting next) {
        return (running < MAX_RUNNING && !hasBusyMember(next.key()))
                || gateway.loop().uptime().compareTo(next.latest()) >= 0;
    }

    private boolean hasBusyMember(Key key) {
        return gateway.table().configuration(gateway.table().slotOf(key))
                .filter(known -> known.members().stream().anyMatch(gateway.members()::isBusy)).isPresent();
    }

    private void poll() {
        if (!line.isEmpty() && !isPolling) {
            isPolling = true;
            gateway.loop().schedule(POLL, () -> {
                isPolling = false;
                admit();
            });
        }
    }
}
