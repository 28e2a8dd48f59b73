package io.kadmos.dht.record;

import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;

/**
 * One row of a member's snapshot, as it appears in a page (protocol.md K3).
 *
 * @param accepted the ballot of the row's record; (0, 0, 0) if the row is corrupt
 * @param record without its write history; null if it was not requested, or if its value is large
 */
public record SnapshotRow(Key key, Ballot accepted, @Nullable StoredRecord record) {

    /** A row that is neither present nor absent (protocol.md R14). */
    public static SnapshotRow corrupt(Key key) {
        return new SnapshotRow(key, Ballot.absentIn(0), null);
    }

    /** Whether the member cannot read the row. */
    public boolean isCorrupt() {
        return accepted.equals(Ballot.absentIn(0));
    }
}
