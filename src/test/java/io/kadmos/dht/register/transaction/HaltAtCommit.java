package io.kadmos.dht.register.transaction;

import java.time.Duration;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.register.Mutation;

/** Replaces {@code TransactionRecords.store} in a real node, which then ends just before its first commit. */
public final class HaltAtCommit {

    private HaltAtCommit() {}

    static Mutation.Effect store(Body body, Duration timeToLive) {
        if (!TransactionCodec.isOpen(body)) {
            Runtime.getRuntime().halt(1);
        }
        return TransactionRecords.store(body, timeToLive);
    }
}
