package io.kadmos.dht.register.upkeep;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.record.ReplicaState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.register.replica.ReplicaContext;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.storage.RowVerifier;

/**
 * Reads all rows and values of this node again and again, so that corruption is repaired before a second copy is lost
 * (protocol.md R26). A pass begins at a random slot, so a node that restarts often still verifies all of them in time.
 * Event loop only.
 */
public final class Scrub {

    /** About 700 GB per day. */
    private static final long BYTES_PER_SECOND = 8 << 20;
    /** The pause after a pass lasts this many times as long as the pass, within limits. */
    private static final int REST = 20;
    private static final Duration MAX_PAUSE = Duration.ofDays(1);

    private final ReplicaContext replica;
    private final EventLoop loop;
    private final RandomGenerator random;
    private final Duration shortestPause;
    private Instant lastFullPass = Instant.EPOCH;
    private boolean hasSkippedRows;
    private boolean isFailing;

    /** A scrub that is idle until {@link #start}. */
    public Scrub(ReplicaContext replica, EventLoop loop, RandomGenerator random, Duration shortestPause) {
        this.replica = replica;
        this.loop = loop;
        this.random = random;
        this.shortestPause = shortestPause;
    }

    /** Starts the passes, which continue until the loop stops. */
    public void start() {
        loop.schedule(shortestPause, this::pass);
    }

    /** When the latest pass that could list all rows ended; the epoch if none has since the node started. */
    public Instant lastFullPass() {
        return lastFullPass;
    }

    /** Whether the latest pass could not list some rows. */
    public boolean isFailing() {
        return isFailing;
    }

    private void pass() {
        List<Slot> slots = new ArrayList<>(replica.table().which(state -> state.replica() != ReplicaState.INACTIVE));
        slots.removeIf(slot -> replica.rows().count(slot) == 0);
        Collections.rotate(slots, random.nextInt(slots.size() + 1));
        Duration began = loop.uptime();
        hasSkippedRows = false;
        Parallel.forEach(slots, 1, this::verify, () -> {
            isFailing = hasSkippedRows;
            lastFullPass = isFailing ? lastFullPass : loop.wallTime();
            long restMillis = loop.uptime().minus(began).toMillis() * REST;
            loop.schedule(shortestPause.plusMillis(Math.min(restMillis, MAX_PAUSE.toMillis())), this::pass);
        });
    }

    private void verify(Slot slot, Runnable done) {
        RowVerifier.Pace pace = (bytes, next) -> loop
                .schedule(Duration.ofMillis(1 + 1000 * bytes / BYTES_PER_SECOND), next);
        replica.rows().verifier().verify(slot, pace, isComplete -> {
            hasSkippedRows |= !isComplete;
            done.run();
        });
    }
}
