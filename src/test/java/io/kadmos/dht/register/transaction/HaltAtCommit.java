package io.kadmos.dht.register.transaction;

import java.time.Duration;
import java.util.Optional;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.register.Mutation;

/** Replaces {@code TransactionRecords.store} in a real node, which then ends just before its first commit. */
public final class HaltAtCommit {

    /** A system property that replaces the TTL of the open record, in the form of ISO 8601. */
    public static final String TTL = "open.ttl";

    private HaltAtCommit() {}

    static Mutation.Effect store(Body body, Duration timeToLive) {
        if (!TransactionCodec.isOpen(body)) {
            Runtime.getRuntime().halt(1);
        }
        return TransactionRecords.store(body,
                Optional.ofNullable(System.getProperty(TTL)).map(Duration::parse).orElse(timeToLive));
    }
}
