package io.kadmos.http.watch;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.KeyChange;
import io.kadmos.dht.register.Subscriber;
import io.kadmos.service.limits.MemoryBudget;

/**
 * The unsent changes of one subscriber, in arrival order, with only the latest change of each key. A client can resume
 * after any change that it was sent, although it skips intermediate states. Not thread-safe.
 */
final class PendingChanges {

    /** The maximum number of pending changes, about 4 MiB. */
    static final int MAX = 4 * Subscriber.PAGE;
    /** A change of a long key with a long content type, and the message that is made of it. */
    static final int BYTES_OF_CHANGE = 1_024;

    private final SequencedMap<Key, KeyChange> changes = new LinkedHashMap<>();
    private final MemoryBudget budget;
    /** The number of changes with reserved memory. */
    private int admitted;

    PendingChanges(MemoryBudget budget) {
        this.budget = budget;
    }

    /** Whether another page fits, and all pending changes but the first have reserved memory. */
    boolean isReady() {
        return changes.size() <= MAX - Subscriber.PAGE && admitted >= changes.size() - 1;
    }

    /**
     * Adds a change. Returns whether it replaced an older change of its key. A key that waits during a catch-up keeps
     * its place, because the cursors of the changes behind it may have passed the key.
     */
    boolean add(KeyChange change) {
        KeyChange older = changes.get(change.key());
        if (older != null && older.point().isCatchingUp()) {
            changes.put(change.key(), change.at(older.point()));
            return true;
        }
        if (changes.putLast(change.key(), change) != null) {
            return true;
        }
        if (changes.size() > 1 && budget.tryReserve(BYTES_OF_CHANGE)) {
            admitted++;
        }
        return false;
    }

    /** Removes up to {@code most} changes. {@link #releaseSent} releases their memory. */
    List<KeyChange> take(int most) {
        List<KeyChange> first = new ArrayList<>(Math.min(most, changes.size()));
        while (first.size() < most && !changes.isEmpty()) {
            first.add(changes.pollFirstEntry().getValue());
        }
        return first;
    }

    /** Releases the memory of the changes that were sent. */
    void releaseSent() {
        int needed = Math.max(0, changes.size() - 1);
        if (admitted > needed) {
            budget.release((admitted - needed) * BYTES_OF_CHANGE);
            admitted = needed;
        }
    }

    /** Forgets all changes. */
    void clear() {
        changes.clear();
        releaseSent();
    }

    /** Whether nothing waits. */
    boolean isEmpty() {
        return changes.isEmpty();
    }
}
