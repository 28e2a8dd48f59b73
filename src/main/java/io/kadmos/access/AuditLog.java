package io.kadmos.access;

import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.text.Counts;

/** Writes audit lines as JSON on its own thread. A full queue drops lines instead of blocking requests. Thread-safe. */
public final class AuditLog implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

    /** About 10,000 typical lines. */
    private static final int QUEUE_BYTES = 4 << 20;
    /** The lines of clients without an identity are queued only while the queue has less than this. */
    private static final int UNIDENTIFIED_BYTES = QUEUE_BYTES / 4;
    private static final int UNAUTHENTICATED_PER_SECOND = 20;
    private static final ClientNetwork EVERYONE = ClientNetwork.of("0.0.0.0");
    private static final long CLOSE_SECONDS = 5;

    private final Level level;
    private final String node;
    private final Consumer<String> output;
    private final ExecutorService thread = Executors
            .newSingleThreadExecutor(Thread.ofPlatform().name("audit").daemon().factory());
    private final Semaphore space = new Semaphore(QUEUE_BYTES);
    private final RateLimiter unauthenticated = new RateLimiter(UNAUTHENTICATED_PER_SECOND, System::nanoTime);
    private final LongAdder dropped = new LongAdder();
    private final LongAdder suppressed = new LongAdder();

    /** Which requests are recorded. */
    public enum Level {
        OFF, WRITES, ALL;

        /** The number that nodes exchange. A higher level records more. */
        public int rank() {
            return List.of(values()).indexOf(this);
        }
    }

    public AuditLog(Level level, String node, Consumer<String> output) {
        this.level = level;
        this.node = node;
        this.output = output;
    }

    public Level level() {
        return level;
    }

    /**
     * Whether one more request of a client may be recorded. Anyone can send an unknown token, or get a valid one that
     * matches no identity from a public issuer, and such a flood must not displace other lines.
     */
    public boolean admits(@Nullable AccessToken who) {
        boolean admits = isIdentified(who) || (who != null && who.type() == AccessToken.Type.ANONYMOUS)
                || unauthenticated.admits(EVERYONE);
        suppressed.add(admits ? 0 : 1);
        return admits;
    }

    private static boolean isIdentified(@Nullable AccessToken who) {
        return who != null && (who.type() == AccessToken.Type.NONE || !who.identities().isEmpty());
    }

    /** Queues a line. Only ASCII is written, so no key or claim can end the line or control a terminal. */
    public void record(@Nullable AccessToken who, String address, SequencedMap<String, Object> what) {
        if (!isIdentified(who) && QUEUE_BYTES - space.availablePermits() > UNIDENTIFIED_BYTES) {
            suppressed.increment();
            return;
        }
        SequencedMap<String, Object> members = new LinkedHashMap<>();
        members.put("log", "audit");
        members.put("time", Instant.now().toString());
        members.put("node", node);
        if (who != null) {
            members.putAll(who.describe());
        }
        members.put("address", address);
        members.putAll(what);
        String line = JsonMapper.shared().writer().with(JsonWriteFeature.ESCAPE_NON_ASCII).writeValueAsString(members);
        try {
            if (space.tryAcquire(line.length())) {
                thread.execute(() -> write(line));
            } else {
                dropped.increment();
            }
        } catch (RejectedExecutionException _) { // after the shutdown
            dropped.increment();
        }
    }

    private void write(String line) {
        space.release(line.length());
        try {
            output.accept(line);
        } catch (UncheckedIOException _) { // the node's log has the same output, so only the metric can report this
            dropped.increment();
        }
    }

    public long dropped() {
        return dropped.sum();
    }

    public long suppressed() {
        return suppressed.sum();
    }

    /** Writes the queued lines. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("the shutdown has dropped {}", Counts.of(thread.shutdownNow().size(), "audit line"));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
