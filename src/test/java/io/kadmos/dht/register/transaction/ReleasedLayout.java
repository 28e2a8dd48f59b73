package io.kadmos.dht.register.transaction;

import java.util.Optional;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.TransactionKeys;

/** What a node of the previous release makes of the values and keys that transactions store. */
public final class ReleasedLayout {

    private ReleasedLayout() {}

    /** Whether it would take a guarded attempt for an ordinary or a committed one, or miss a stored result. */
    public static Optional<Boolean> isMisread(long seed) {
        OpId retry = new OpId(1, seed);
        byte first = TransactionCodec.ofOpen(true).value().array()[0];
        return Optional
                .of(first == 0 || first == 1 || !TransactionKeys.ofResult(retry).equals(Key.of("\0r" + retry.hex())));
    }
}
