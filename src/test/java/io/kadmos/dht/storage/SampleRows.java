package io.kadmos.dht.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.runtime.FakeLoop;

/** Sample rows as loaded from disk, for testing the classes that make decisions about rows. */
public final class SampleRows {

    private static final long CLOCK = HybridClock.at(FakeLoop.NOW);

    private SampleRows() {}

    /** Ballots ordered by a counter, starting at the time of {@link FakeLoop}. */
    static Ballot ballot(int counter) {
        return new Ballot(1, CLOCK + counter, 42);
    }

    /** A value that was written and accepted at a ballot. */
    static StoredRecord record(int counter, String value) {
        return record(counter, value, RecordHeader.NEVER);
    }

    /** A value that expires. */
    static StoredRecord record(int counter, String value, long expiresAtMillis) {
        return new StoredRecord(header(counter, false, expiresAtMillis),
                new Body("text/plain", Bytes.wrap(value.getBytes(UTF_8))));
    }

    /** A tombstone that was accepted at a ballot. */
    static StoredRecord tombstone(int counter) {
        return new StoredRecord(header(counter, true, RecordHeader.NEVER), Body.NONE);
    }

    private static RecordHeader header(int counter, boolean tombstone, long expiresAtMillis) {
        return new RecordHeader(ballot(counter), new Version(CLOCK + counter, 42), tombstone, expiresAtMillis,
                WriteHistory.beginningIn(1));
    }

    /** The row of a key that was never written. */
    public static Row empty(Slot slot, Key key) {
        return new Row(slot, key, null, Ballot.absentIn(0), 0);
    }

    /** A row that holds a record. */
    public static Row holding(Slot slot, Key key, StoredRecord record) {
        return new Row(slot, key, record, record.accepted(), 0);
    }

    /** A corrupt row on a node with the given promise ceiling. */
    public static Row corrupt(Slot slot, Key key, long ceiling) {
        return Row.corrupt(slot, key, ceiling);
    }

    /** Stores a record, which is durable immediately. */
    public static void replace(Row row, StoredRecord record) {
        row.replace(record).durable();
    }
}
