package io.kadmos.service.store;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

import io.kadmos.service.limits.Admission;

/**
 * Lets the pages of listings take turns while memory is short. Thread-safe; never blocks.
 *
 * <p><b>Problem.</b> A page holds memory until its client has read it, which is long after it has left the work window.
 * The window therefore does not limit how many pages are in memory.
 *
 * <p><b>Approach.</b> A page that finds memory short waits here without a ticket, so that no other work waits behind
 * it. It starts when its expected size fits into the {@link Admission#hasRoomForPage share of pages}. Clients take
 * turns.
 *
 * <p><b>Complication.</b> Uploads or slow readers may fill that share for minutes. A few pages therefore run beyond it,
 * as far as the whole budget allows. A page stops counting among those few when its client is slow.
 */
public final class PageMemory {

    static final int MIN_CONCURRENT_PAGES = 4;
    static final Duration SLOW = Duration.ofSeconds(2);

    private final Admission admission;
    private final LongSupplier nanoTime;
    /** The waiting turns of each client, without empty queues. The client whose page started last comes last. */
    private final SequencedMap<String, Deque<Turn>> queues = new LinkedHashMap<>();
    private final Set<Turn> started = new HashSet<>();

    /** Creates an empty queue for the memory of this budget. */
    public PageMemory(Admission admission, LongSupplier nanoTime) {
        this.admission = admission;
        this.nanoTime = nanoTime;
    }

    /**
     * The memory of a page.
     *
     * @param expectedBytes with its values
     * @param neededBytes without its values, which can be read one by one; 0 until the page has been listed once
     */
    record Size(long expectedBytes, int neededBytes) {}

    /** The place of one page, first in the queue and then in memory. It must be closed. */
    final class Turn implements AutoCloseable {

        private final String client;
        private final Size size;
        private final CompletableFuture<Boolean> start = new CompletableFuture<>();
        private long startNanos;
        private boolean hasArrived;

        private Turn(String client, Size size) {
            this.client = client;
            this.size = size;
        }

        /** Completes when the page may be listed. */
        CompletableFuture<?> start() {
            return start;
        }

        /** Records that the budget itself counts the page from now on. */
        void markArrived() {
            synchronized (PageMemory.this) {
                hasArrived = true;
                startPagesThatFit();
            }
        }

        /** Ends the wait, or records that the page has released its memory. May be repeated. */
        @Override
        public void close() {
            synchronized (PageMemory.this) {
                if (!started.remove(this)) {
                    dequeue(this);
                }
                startPagesThatFit();
            }
        }
    }

    /** Whether a new page must take a turn. */
    synchronized boolean isShort() {
        return !queues.isEmpty() || !admission.hasRoomForPage(promisedBytes());
    }

    /** The number of pages that wait. */
    public synchronized int waiting() {
        return queues.values().stream().mapToInt(Deque::size).sum();
    }

    /** Queues a page, and starts it at once if it fits. */
    synchronized Turn request(String client, Size size) {
        Turn turn = new Turn(client, size);
        queues.computeIfAbsent(client, _ -> new ArrayDeque<>()).add(turn);
        startPagesThatFit();
        return turn;
    }

    /** Waiting pages call this regularly, because other requests release their memory without notice. */
    synchronized void startPagesThatFit() {
        for (Turn turn = next(); turn != null; turn = next()) {
            dequeue(turn);
            Deque<Turn> rest = queues.get(turn.client);
            if (rest != null) {
                queues.putLast(turn.client, rest);
            }
            turn.startNanos = nanoTime.getAsLong();
            started.add(turn);
            turn.start.complete(true);
        }
    }

    /** The next page, if it may start. Other pages pass it only while the whole budget lacks the memory for it. */
    private @Nullable Turn next() {
        if (queues.isEmpty()) {
            return null;
        }
        long promised = promisedBytes();
        for (Deque<Turn> queue : queues.values()) {
            for (Turn turn : queue) {
                if (turn.size.neededBytes == 0 || admission.hasRoomFor(promised + turn.size.neededBytes)) {
                    return admission.hasRoomForPage(promised + turn.size.expectedBytes) || areFewRunning()
                            ? turn
                            : null;
                }
            }
        }
        return null;
    }

    private boolean areFewRunning() {
        long nowNanos = nanoTime.getAsLong();
        return started.stream().filter(turn -> nowNanos - turn.startNanos < SLOW.toNanos())
                .count() < MIN_CONCURRENT_PAGES;
    }

    private long promisedBytes() {
        return started.stream().filter(turn -> !turn.hasArrived).mapToLong(turn -> turn.size.expectedBytes).sum();
    }

    private void dequeue(Turn turn) {
        queues.computeIfPresent(turn.client, (_, queue) -> queue.remove(turn) && queue.isEmpty() ? null : queue);
    }
}
