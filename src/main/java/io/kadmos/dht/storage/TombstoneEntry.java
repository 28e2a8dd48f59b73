package io.kadmos.dht.storage;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.RecordCodec;
import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.runtime.Disk.Edit;

/**
 * The entry of a tombstone in the key index. If the tombstone is known to be chosen, a timestamp follows the summary
 * and hides the entry (protocol.md R33).
 *
 * @param hiddenAt an HLC timestamp by which the tombstone was chosen; 0 if it may not be chosen
 */
public record TombstoneEntry(Disk.Entry stored, Ballot accepted, long hiddenAt) {

    /** Null for the entry of a value, or a corrupt entry. */
    static @Nullable TombstoneEntry of(Disk.Entry stored) {
        ByteBuffer in = Checksum.verify(stored.value()).orElse(null);
        if (in == null) {
            return null;
        }
        try {
            Ballot accepted = RecordCodec.readTombstoneBallot(in);
            return accepted == null
                    ? null
                    : new TombstoneEntry(stored, accepted, in.remaining() == Long.BYTES ? in.getLong() : 0);
        } catch (IllegalArgumentException | BufferUnderflowException _) {
            return null;
        }
    }

    public Key key() {
        return Layout.keyOfIndexed(stored.key());
    }

    public boolean isHidden() {
        return hiddenAt != 0;
    }

    /** The entry must be visible. */
    Edit hide(long reading) {
        int summaryBytes = stored.value().length - Checksum.BYTES;
        ByteBuffer entry = ByteBuffer.allocate(summaryBytes + Long.BYTES).put(stored.value(), 0, summaryBytes);
        return new Edit(stored.key(), Checksum.append(entry.putLong(reading).array()));
    }

    Edit remove() {
        return new Edit(stored.key(), null);
    }
}
