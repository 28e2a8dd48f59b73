package io.kadmos.service.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

import io.kadmos.service.backup.BackupLine.Entry;

/**
 * Collects the small keys of an import into groups (protocol.md R37). For one thread, except for {@link Group}.
 *
 * <p>
 * A group helps only if its keys are new. Otherwise it costs each key one more request. While groups create less than
 * half of their keys, most keys are therefore written singly, and only an occasional group tests whether that has
 * changed.
 *
 * <p>
 * A window limits the groups in progress, so that they do not time out on a thin link (protocol.md W20). It grows while
 * groups take hardly longer than the fastest one, and is halved when a slow group fails. Below one group, the groups
 * become smaller. The {@code TransferWindow} of state transfers cannot do that, because its pages have a fixed size.
 */
final class ImportGroups {

    /** As many as one message can carry. */
    private static final int MAX_KEYS = 256;
    /** A group is complete at this size. With one more value, it still fits into one message. */
    private static final int MAX_BYTES = 256 << 10;
    private static final int MAX_VALUE_BYTES = 32 << 10;
    /** The memory of a key besides its name and its value. */
    private static final int KEY_BYTES = 1 << 10;
    /** The memory of the largest group. */
    static final int MAX_MEMORY_BYTES = MAX_BYTES + MAX_VALUE_BYTES + MAX_KEYS * KEY_BYTES;
    /** A group is also complete after this time, so that its keys do not wait for a client that pauses. */
    private static final long MAX_OPEN_MILLIS = 100;
    private static final int KEYS_BETWEEN_TESTS = 16 * MAX_KEYS;

    /** Enough that the replicas work on some groups while others wait for a sync or for the network. */
    private static final double MAX_WINDOW = 8;
    private static final double MIN_WINDOW = 1.0 / 16;
    /** A group that takes this much longer than the fastest one has waited behind others. */
    private static final Duration QUEUED = Duration.ofMillis(500);

    private @Nullable Group open;
    /** In groups of full size. */
    private double window = 1.0 / 4;
    private @Nullable Duration fastest;
    private int singleKeysLeft;
    private boolean areHelping = true;

    /** Some keys, which one thread adds while another one waits to write them. */
    static final class Group {

        private final List<Entry> entries = new ArrayList<>();
        private final CountDownLatch completed = new CountDownLatch(1);
        /** The fraction of the full size at which this group is complete. */
        private final double share;
        private int bytes;

        private Group(double share) {
            this.share = share;
        }

        private synchronized boolean add(Entry entry) {
            if (completed.getCount() == 0) {
                return false;
            }
            entries.add(entry);
            bytes += entry.key().length() + entry.body().value().length();
            if (entries.size() == MAX_KEYS || bytes >= MAX_BYTES * share) {
                complete();
            }
            return true;
        }

        /** Takes no more keys, so that the group can be written. */
        synchronized void complete() {
            completed.countDown();
        }

        /** Waits until the group is complete, and returns its keys. */
        List<Entry> await() throws InterruptedException {
            if (!completed.await(MAX_OPEN_MILLIS, TimeUnit.MILLISECONDS)) {
                complete();
            }
            return entries;
        }

        /** The memory that the writes of the complete group take. */
        synchronized int memoryBytes() {
            return bytes + entries.size() * KEY_BYTES;
        }
    }

    /** Starts the task that writes a new group. */
    @FunctionalInterface
    interface Starter {

        void start(Group group) throws IOException;
    }

    /** Adds a key to the open group or to a new one, and returns true, unless the key must be written singly. */
    boolean offer(Entry entry, Starter starter) throws IOException {
        if (entry.body().value().length() > MAX_VALUE_BYTES) {
            return false;
        }
        if (open != null && open.add(entry)) {
            return true;
        }
        if (!areHelping && singleKeysLeft-- > 0) {
            return false;
        }
        singleKeysLeft = KEYS_BETWEEN_TESTS;
        open = new Group(Math.min(1, window));
        open.add(entry);
        starter.start(open);
        return true;
    }

    /** How many groups may be in progress. */
    int maxConcurrent() {
        return Math.max(1, (int) window);
    }

    /** Records how many of its keys a group has created, and how long that took. */
    void ended(int keys, int created, Duration took) {
        boolean hasHelped = 2 * created >= keys;
        boolean isSlow = took.compareTo(Objects.requireNonNullElse(fastest, hasHelped ? took : Duration.ZERO)
                .plus(QUEUED)) > 0;
        areHelping = hasHelped || (isSlow && window > MIN_WINDOW);
        if (isSlow) {
            window = hasHelped ? window : Math.max(window / 2, MIN_WINDOW);
        } else if (hasHelped) {
            // A request may have only a few groups, so a full one opens the window to as many as would not queue.
            double fitting = keys == MAX_KEYS ? (double) QUEUED.toNanos() / took.toNanos() : 0;
            window = Math.min(Math.max(window + Math.min(1, window) / 2, fitting), MAX_WINDOW);
            fastest = fastest == null || took.compareTo(fastest) < 0 ? took : fastest;
        }
    }
}
