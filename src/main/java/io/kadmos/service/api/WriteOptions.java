package io.kadmos.service.api;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.register.Conditions;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/** What a client can specify for any write. Writes with the same idempotency key, kind and key are applied once. */
public record WriteOptions(Conditions conditions, Optional<String> idempotencyKey, @Nullable Duration timeToLive) {

    public static final WriteOptions NONE = new WriteOptions(Conditions.NONE, Optional.empty(), null);
    private static final int MAX_LENGTH = 64;

    public WriteOptions with(Conditions others) {
        return new WriteOptions(others, idempotencyKey, timeToLive);
    }

    /** Validates and returns an Idempotency-Key. @throws Problem if it is malformed */
    public static String checked(String idempotencyKey) {
        if (idempotencyKey.isEmpty() || idempotencyKey.length() > MAX_LENGTH
                || !idempotencyKey.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
            throw new Problem(Kind.BAD_REQUEST,
                    "Idempotency-Key must be 1 to " + MAX_LENGTH + " visible ASCII characters");
        }
        return idempotencyKey;
    }
}
