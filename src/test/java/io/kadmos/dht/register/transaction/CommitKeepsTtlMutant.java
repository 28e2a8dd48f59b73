package io.kadmos.dht.register.transaction;

import java.time.Duration;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.register.Mutation;

/** Mutant: a committed record keeps the expiry of the open one. */
final class CommitKeepsTtlMutant {

    private CommitKeepsTtlMutant() {}

    static Mutation.Effect store(Body body, Duration timeToLive) {
        return new Mutation.Effect.Update(_ -> new Mutation.Next.Value(body), timeToLive);
    }
}
