package io.kadmos.dht.storage;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.ChangePoint;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.KeyPrefixes;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Summary;

/**
 * The latest changes of this node's rows, one per key, for gateways whose clients watch keys (protocol.md R22). The log
 * is in memory only and limited in bytes. The oldest changes are dropped, and a gateway that asks for them is notified.
 * Nothing is logged until the first gateway asks. A change enters the log when it is durable. Event loop only.
 */
public final class KeyChangeLog {

    /** Gateways already know a record that another replica accepted longer ago than this. */
    static final Duration RECENT = Duration.ofSeconds(30);
    /** About ten seconds of changes at a thousand writes a second. */
    static final int MAX_BYTES = 4 << 20;
    /** The approximate maximum size of a response. */
    static final int MAX_RESPONSE_BYTES = 64 << 10;
    private static final int BYTES_OF_CHANGE = 350;

    private final SequencedMap<Key, Change> latest = new LinkedHashMap<>();
    /** The HLC timestamp at the start of each logged write that is not durable yet, oldest first. */
    private final Queue<Long> underWay = new ArrayDeque<>();
    /** The number of pending writes that started while the log was closed. */
    private int unnoted;
    private @Nullable HybridClock clock;
    private Consumer<Key> listener = key -> {};
    private long id;
    private long newest;
    private long forgotten;
    private int bytes;

    private record Change(long number, KeyEntry row) {}

    /**
     * The changes after a point.
     *
     * @param isAll whether the log has no further changes
     */
    public record Page(List<KeyEntry> rows, ChangePoint upTo, boolean isAll) {}

    /** Whether changes are logged. */
    public boolean isOpen() {
        return clock != null;
    }

    /** Starts logging under a random log ID, which must not be 0, and reports changed keys to a listener. */
    public void open(HybridClock reading, long random, Consumer<Key> changed) {
        clock = reading;
        id = random;
        listener = changed;
    }

    /** Drops all changes and stops logging. */
    public void close() {
        clock = null;
        listener = key -> {};
        latest.clear();
        bytes = 0;
        forgotten = ++newest; // later changes are missing, even for a gateway that is up to date
    }

    /** Whether a record from another replica may still be new to gateways. */
    boolean isRecent(StoredRecord record) {
        return clock == null || record.accepted().hlc() >= clock.latest() - HybridClock.span(RECENT);
    }

    /**
     * Registers the start of a row write. Returns the task to run when the write is durable, which runs {@code durable}
     * and then logs the change.
     *
     * @param news the record to log; null if gateways need not be notified
     */
    Runnable storing(Key key, @Nullable StoredRecord news, Runnable durable) {
        boolean isNoted = clock != null;
        if (clock == null) {
            unnoted++;
        } else {
            underWay.add(clock.latest());
        }
        return () -> {
            durable.run();
            if (isNoted) {
                underWay.remove();
            } else {
                unnoted--;
            }
            if (clock != null && news != null && !key.isInternal()) {
                add(new KeyEntry(key, Summary.of(news)));
            }
        };
    }

    private void add(KeyEntry row) {
        if (latest.remove(row.key()) != null) {
            bytes -= bytes(row.key());
        }
        latest.put(row.key(), new Change(++newest, row));
        bytes += bytes(row.key());
        while (bytes > MAX_BYTES) {
            Change oldest = latest.pollFirstEntry().getValue();
            forgotten = oldest.number();
            bytes -= bytes(oldest.row().key());
        }
        listener.accept(row.key());
    }

    private static int bytes(Key key) {
        return BYTES_OF_CHANGE + key.length();
    }

    /** Where the log ends now. */
    public ChangePoint end() {
        return new ChangePoint(id, newest);
    }

    /** The changes of some keys after a point, oldest first; empty if the log does not reach back to the point. */
    public Optional<Page> changesAfter(ChangePoint point, KeyPrefixes watched) {
        if (point.log() != id || point.number() < forgotten || point.number() > newest) {
            return Optional.empty();
        }
        Deque<Change> wanted = new ArrayDeque<>();
        for (Change change : latest.sequencedValues().reversed()) {
            if (change.number() <= point.number()) {
                break;
            }
            if (watched.cover(change.row().key())) {
                wanted.addFirst(change);
            }
        }
        List<KeyEntry> rows = new ArrayList<>();
        int size = 0;
        for (Change change : wanted) {
            if (size > MAX_RESPONSE_BYTES) {
                return Optional.of(new Page(rows, new ChangePoint(id, change.number() - 1), false));
            }
            rows.add(change.row());
            size += bytes(change.row().key());
        }
        return Optional.of(new Page(rows, end(), true));
    }

    /** An HLC timestamp such that every write that started before it is in the log; 0 while none is known. */
    public long complete() {
        if (clock == null || unnoted > 0) {
            return 0;
        }
        Long oldest = underWay.peek();
        return oldest == null ? clock.latest() : oldest;
    }
}
