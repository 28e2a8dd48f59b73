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
 * The latest changes of the rows of this node, each key once, for gateways whose clients follow keys (protocol.md R22).
 * It is in memory only and bounded in bytes: the oldest changes are forgotten, and a gateway that asks for them learns
 * that. Nothing is logged before the first gateway asks. A change enters the log when it is durable. Event loop only.
 */
public final class KeyChangeLog {

    /** Of a record that another replica accepted longer ago, gateways have heard long since. */
    static final Duration YOUNG = Duration.ofSeconds(30);
    /** At a thousand writes a second, the changes of some ten seconds. */
    static final int MAX_BYTES = 4 << 20;
    /** An answer is a message of about this size at most. */
    static final int MAX_ANSWER_BYTES = 64 << 10;
    private static final int BYTES_OF_CHANGE = 350;

    private final SequencedMap<Key, Change> latest = new LinkedHashMap<>();
    /** What the clock read when each write began that is under way to the disk and was noted, the oldest first. */
    private final Queue<Long> underWay = new ArrayDeque<>();
    /** How many writes are under way that began while nothing was logged. */
    private int unnoted;
    private @Nullable HybridClock clock;
    private Consumer<Key> listener = key -> {};
    private long id;
    private long newest;
    private long forgotten;
    private int bytes;

    private record Change(long number, KeyEntry row) {}

    /**
     * Changes behind a point.
     *
     * @param isAll whether these are all changes that there are
     */
    public record Told(List<KeyEntry> rows, ChangePoint upTo, boolean isAll) {}

    /** Whether changes are logged. */
    public boolean isOpen() {
        return clock != null;
    }

    /** Logs changes from now on under a random number, which must not be 0, and tells the keys to a listener. */
    public void open(HybridClock reading, long random, Consumer<Key> changed) {
        clock = reading;
        id = random;
        listener = changed;
    }

    /** Forgets all changes and logs no more. */
    public void close() {
        clock = null;
        listener = key -> {};
        latest.clear();
        bytes = 0;
        forgotten = ++newest; // what changes from now on is missing, also for a gateway that has heard all
    }

    /** Whether a record that comes from another replica may be news to gateways. */
    boolean isYoung(StoredRecord record) {
        return clock == null || record.accepted().hlc() >= clock.latest() - HybridClock.span(YOUNG);
    }

    /**
     * A write of a row begins. Returns what to run when it is durable: {@code durable}, then the log takes note.
     *
     * @param news null if gateways need not hear of it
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
            if (clock != null && news != null && !key.isReceipt()) {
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

    /** Changes of some keys behind a point, the oldest first; empty if the log does not reach back to it. */
    public Optional<Told> behind(ChangePoint point, KeyPrefixes followed) {
        if (point.log() != id || point.number() < forgotten || point.number() > newest) {
            return Optional.empty();
        }
        Deque<Change> wanted = new ArrayDeque<>();
        for (Change change : latest.sequencedValues().reversed()) {
            if (change.number() <= point.number()) {
                break;
            }
            if (followed.cover(change.row().key())) {
                wanted.addFirst(change);
            }
        }
        List<KeyEntry> rows = new ArrayList<>();
        int size = 0;
        for (Change change : wanted) {
            if (size > MAX_ANSWER_BYTES) {
                return Optional.of(new Told(rows, new ChangePoint(id, change.number() - 1), false));
            }
            rows.add(change.row());
            size += bytes(change.row().key());
        }
        return Optional.of(new Told(rows, end(), true));
    }

    /** A clock reading: every write that had begun by then is in the log. 0 while that is not known. */
    public long complete() {
        if (clock == null || unnoted > 0) {
            return 0;
        }
        Long oldest = underWay.peek();
        return oldest == null ? clock.latest() : oldest;
    }
}
