package io.kadmos.dht.register;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * When a written value expires. Immutable.
 *
 * @param isKept whether the value takes over the expiry of the value that it replaces
 * @param timeToLive null if the expiry is kept, or if the value never expires
 */
public record Expiry(boolean isKept, @Nullable Duration timeToLive) {

    public static final Expiry KEPT = new Expiry(true, null);

    /** A new expiry; without a TTL, the value never expires. */
    public static Expiry after(@Nullable Duration timeToLive) {
        return new Expiry(false, timeToLive);
    }
}
