package io.kadmos.dht.register;

import java.util.Arrays;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.KeyRange;

/**
 * What a subscriber has received: a resume position, and the progress of a catch-up (protocol.md R22). A subscriber
 * that resumes from here, or from the position alone, misses nothing. Immutable.
 *
 * @param position the resume position of all keys
 * @param cursor the keys that sort before it have caught up; empty if none has
 * @param reached the resume position of the keys before the cursor; 0 unless a catch-up has begun
 */
public record ResumePoint(long position, Bytes cursor, long reached) {

    /** Subscribes to future changes only. */
    public static final ResumePoint NOW = at(WatchHandle.NOW);

    /** The cursor is also an upper bound of a range, so it is shortened to the length of a key. */
    public ResumePoint {
        if (cursor.length() > Key.MAX_BYTES) {
            cursor = Bytes.wrap(Arrays.copyOf(cursor.array(), Key.MAX_BYTES));
        }
    }

    /** A position without a catch-up. */
    public static ResumePoint at(long position) {
        return new ResumePoint(position, Bytes.EMPTY, 0);
    }

    /** Whether a catch-up has begun. */
    public boolean isCatchingUp() {
        return reached != 0;
    }

    /** Whether some keys have caught up. */
    public boolean hasProgress() {
        return cursor.length() > 0;
    }

    /** This point with a later cursor; unchanged if the cursor is not later. */
    public ResumePoint advancedTo(Bytes next) {
        return new ResumePoint(position, KeyRange.max(cursor, next), reached);
    }
}
