package io.kadmos.dht.record;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;

/** The internal keys of transactions (protocol.md X2, X7). Stateless. */
public final class TransactionKeys {

    private static final String RECORD = "\0t";
    private static final String RESULT = "\0r";

    private TransactionKeys() {}

    /** The key of the register that decides an attempt of a transaction. */
    public static Key ofRecord(Version transaction) {
        return Key.of(RECORD + transaction.text());
    }

    /** The key under which a transaction stores its result for retries. */
    public static Key ofResult(OpId retry) {
        return Key.of(RESULT + retry.hex());
    }

    /** The transaction that holds the lock of a row, or of which the row is the record. */
    public static Optional<Version> unfinished(Key key, @Nullable RecordHeader header) {
        if (header == null || header.tombstone()) {
            return Optional.empty();
        }
        if (header.lock() != null) {
            return Optional.of(header.lock().transaction());
        }
        return key.isInternal() && key.text().startsWith(RECORD)
                ? Version.parse(key.text().substring(RECORD.length()))
                : Optional.empty();
    }
}
