package io.kadmos.service.policy;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.WriteOutcome;

/** A write whose conditions the caller chooses. */
@FunctionalInterface
public interface ConditionalWrite {

    /** Applies the write if the conditions hold. */
    WriteOutcome apply(Conditions conditions) throws IOException;

    /** Whether the write would only store this very value again, so that a key with a history can stay as it is. */
    default boolean restores(Read.Value value) {
        return false;
    }

    /** A write that stores a known value. Its expiry may differ by the time that an earlier write of it has taken. */
    static ConditionalWrite restoring(Body stored, @Nullable Instant expiresAt, ConditionalWrite write) {
        return new ConditionalWrite() {

            private static final Duration EXPIRY_TOLERANCE = Duration.ofSeconds(5);

            @Override
            public WriteOutcome apply(Conditions conditions) throws IOException {
                return write.apply(conditions);
            }

            @Override
            public boolean restores(Read.Value value) {
                Instant current = value.expiresAt();
                return value.body().equals(stored) && ((current == null || expiresAt == null)
                        ? Objects.equals(current, expiresAt)
                        : Duration.between(current, expiresAt).abs().compareTo(EXPIRY_TOLERANCE) < 0);
            }
        };
    }
}
