package io.kadmos.dht.register;

import java.time.Instant;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Version;

/**
 * What a write has done to its key. Immutable, safe on any thread.
 *
 * @param created whether the key held no value before
 * @param expiresAt when the value expires; null if it does not, or if a later write has replaced it
 * @param fence greater than that of every earlier write of the key (protocol.md R20); empty if it is not known any more
 * @param value what a {@link Mutation.Effect.Update} made; null for every other write. If a later write has replaced
 *        it, only the request that made a small one knows it
 */
public record Applied(Version version, boolean created, @Nullable Instant expiresAt, OptionalLong fence,
        @Nullable Body value) {

    /** The other parts may be null. */
    public Applied {
        Objects.requireNonNull(version);
        Objects.requireNonNull(fence);
    }
}
