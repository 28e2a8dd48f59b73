package io.kadmos.dht.register;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.OpId;

/**
 * The client's write that makes an uploaded large value the value of its key (protocol.md L3). Immutable and
 * thread-safe.
 *
 * @param contentEncoding empty if the client sent none
 * @param timeToLive starts at the commit; null for none
 * @param keepsExpiry whether a value that the key has passes its expiry on, so that the TTL applies to a new key only
 */
public record Commit(OpId op, Conditions conditions, String contentType, String contentEncoding,
        @Nullable Duration timeToLive, boolean keepsExpiry) {

    /** A commit that sets the expiry. */
    public Commit(OpId op, Conditions conditions, String contentType, String contentEncoding,
            @Nullable Duration timeToLive) {
        this(op, conditions, contentType, contentEncoding, timeToLive, false);
    }

    /** The mutation that stores the manifest of the upload. */
    public Mutation storing(Body manifest) {
        return new Mutation(op, conditions, keepsExpiry
                ? new Mutation.Effect.Update(_ -> new Mutation.Next.Value(manifest, Expiry.KEPT), timeToLive)
                : new Mutation.Effect.Put(manifest, timeToLive));
    }
}
