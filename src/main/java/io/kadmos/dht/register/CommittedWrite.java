package io.kadmos.dht.register;

import java.time.Instant;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.record.WriteHistory;

/**
 * One write of a committed transaction, with everything that a gateway needs to apply it. Immutable.
 *
 * @param version is the same for all keys of the transaction
 * @param body null for a delete
 * @param expiresAtMillis an absolute time, or {@link RecordHeader#NEVER}
 */
public record CommittedWrite(Version version, @Nullable Body body, long expiresAtMillis) {

    /** The record that replaces a locked one. It is the same for every gateway, except for its ballot. */
    public StoredRecord appliedTo(RecordHeader locked, Ballot ballot) {
        return new StoredRecord(new RecordHeader(ballot, version, body == null, expiresAtMillis, historyAfter(locked)),
                body == null ? Body.NONE : body);
    }

    /** The result of the write, for the response. */
    public Applied effectOn(RecordHeader locked) {
        WriteHistory history = historyAfter(locked);
        return new Applied(version, locked.unlocked().tombstone(),
                expiresAtMillis == RecordHeader.NEVER ? null : Instant.ofEpochMilli(expiresAtMillis),
                OptionalLong.of(history.fence(history.chainCount())), null);
    }

    private WriteHistory historyAfter(RecordHeader locked) {
        return locked.history().push(
                new AppliedOp(OpId.once(version.hlc() ^ version.writer()), version, locked.unlocked().tombstone()));
    }
}
