package io.kadmos.http.following;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.Follower;
import io.kadmos.dht.register.KeyChange;
import io.kadmos.http.MemoryBudget;

/**
 * The changes that a client has not been sent yet, in the order in which they were told; of each key only the last one.
 * So a client that is sent them one after the other can go on behind each of them, though it never hears of the states
 * that were left out. Not thread-safe.
 */
final class PendingChanges {

    /** So many wait at most, about 4 MiB. */
    static final int MAX = 4 * Follower.PAGE;
    /** A change of a long key with a long content type, and the message that is made of it. */
    static final int BYTES_OF_CHANGE = 1_024;

    private final SequencedMap<Key, KeyChange> changes = new LinkedHashMap<>();
    private final MemoryBudget room;
    /** The changes for which there was room. */
    private int admitted;

    PendingChanges(MemoryBudget room) {
        this.room = room;
    }

    /** Whether a page of changes may be added: there was room for all that wait. The first one needs none. */
    boolean isReady() {
        return changes.size() <= MAX - Follower.PAGE && admitted >= changes.size() - 1;
    }

    /** Adds a change. Returns whether it has taken the place of an older one of its key. */
    boolean add(KeyChange change) {
        if (changes.putLast(change.key(), change) != null) {
            return true;
        }
        if (changes.size() > 1 && room.tryReserve(BYTES_OF_CHANGE)) {
            admitted++;
        }
        return false;
    }

    /** Takes the first changes, at most so many. Their room is given back by {@link #giveBack}. */
    List<KeyChange> take(int most) {
        List<KeyChange> first = new ArrayList<>(Math.min(most, changes.size()));
        while (first.size() < most && !changes.isEmpty()) {
            first.add(changes.pollFirstEntry().getValue());
        }
        return first;
    }

    /** Gives back the room of the changes that were taken and sent. */
    void giveBack() {
        int needed = Math.max(0, changes.size() - 1);
        if (admitted > needed) {
            room.release((admitted - needed) * BYTES_OF_CHANGE);
            admitted = needed;
        }
    }

    /** Forgets all changes. */
    void clear() {
        changes.clear();
        giveBack();
    }

    /** Whether nothing waits. */
    boolean isEmpty() {
        return changes.isEmpty();
    }
}
