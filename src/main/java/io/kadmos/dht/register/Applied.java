package io.kadmos.dht.register;

import java.time.Instant;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Version;

/**
 * The effect of a write on its key. Immutable and thread-safe.
 *
 * @param created whether the key had no value before
 * @param expiresAt when the value expires; null if it does not, or if a later write has replaced it
 * @param fence the fencing token, greater than that of every earlier write of the key (protocol.md R20); empty if it is
 *     no longer known
 * @param value the result of a {@link Mutation.Effect.Update}; null for other writes. If a later write has replaced the
 *     value, it is known only to the request that produced it, and only if it is small
 * @param isReplay whether an earlier request with the same operation ID applied the write, so that this one did nothing
 */
public record Applied(Version version, boolean created, @Nullable Instant expiresAt, OptionalLong fence,
        @Nullable Body value, boolean isReplay) {

    /** The effect of a write that this request has applied. */
    public Applied(Version version, boolean created, @Nullable Instant expiresAt, OptionalLong fence,
            @Nullable Body value) {
        this(version, created, expiresAt, fence, value, false);
    }

    /** The other parts may be null. */
    public Applied {
        Objects.requireNonNull(version);
        Objects.requireNonNull(fence);
    }
}
