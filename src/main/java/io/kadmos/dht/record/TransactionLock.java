package io.kadmos.dht.record;

import java.util.Objects;

/**
 * The lock of a transaction on a key, as a part of the key's record (protocol.md X1).
 *
 * @param transaction the ID of one attempt of the transaction, which is never used again
 * @param priority the HLC timestamp of the first attempt; a transaction may abort one with a higher timestamp at once
 * @param wasAbsent whether the key has no value. The record then holds an empty one, because tombstones are dropped
 */
public record TransactionLock(Version transaction, long priority, boolean wasAbsent) {

    /** The transaction is required. */
    public TransactionLock {
        Objects.requireNonNull(transaction);
    }
}
