package io.kadmos.service.api;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Expiry;
import io.kadmos.dht.register.LastWrite;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.value.TimeToLive;

/**
 * What a client can specify for any write. Writes with the same idempotency key, kind and key are applied once.
 *
 * @param movedFrom the key that will be deleted after this write, if the write is a part of a move
 * @param keepsExpiry whether an existing value keeps its expiry, so that the TTL applies only to a new key
 * @param lastWrite supplies, just before the commit, the write that must still be the key's last one; may block
 */
public record WriteOptions(Conditions conditions, Optional<String> idempotencyKey, @Nullable Duration timeToLive,
        @Nullable Key movedFrom, boolean keepsExpiry, @Nullable Supplier<LastWrite> lastWrite) {

    public static final WriteOptions NONE = new WriteOptions(Conditions.NONE, Optional.empty(), null);
    private static final int MAX_LENGTH = 64;

    public WriteOptions(Conditions conditions, Optional<String> idempotencyKey, @Nullable Duration timeToLive) {
        this(conditions, idempotencyKey, timeToLive, null, false, null);
    }

    /** The options of a write that requires the version that was read, or that the key is still absent. */
    public static WriteOptions ifUnchanged(Optional<Version> read) {
        return NONE.with(Conditions.NONE.andUnchanged(read));
    }

    public WriteOptions with(Conditions others) {
        return new WriteOptions(others, idempotencyKey, timeToLive, movedFrom, keepsExpiry, lastWrite);
    }

    public WriteOptions withIdempotencyKey(Optional<String> other) {
        return new WriteOptions(conditions, other, timeToLive, movedFrom, keepsExpiry, lastWrite);
    }

    public WriteOptions withTimeToLive(@Nullable Duration other) {
        return new WriteOptions(conditions, idempotencyKey, other, movedFrom, keepsExpiry, lastWrite);
    }

    /** The same options, except that an existing value keeps its expiry. */
    public WriteOptions withKeptExpiry() {
        return new WriteOptions(conditions, idempotencyKey, timeToLive, movedFrom, true, lastWrite);
    }

    /** The same options with the expiry that a policy has decided. */
    public WriteOptions with(Expiry expiry) {
        return new WriteOptions(conditions, idempotencyKey, expiry.timeToLive(), movedFrom, expiry.isKept(), lastWrite);
    }

    public WriteOptions withMovedFrom(@Nullable Key source) {
        return new WriteOptions(conditions, idempotencyKey, timeToLive, source, keepsExpiry, lastWrite);
    }

    public WriteOptions withLastWrite(Supplier<LastWrite> required) {
        return new WriteOptions(conditions, idempotencyKey, timeToLive, movedFrom, keepsExpiry, required);
    }

    /**
     * The conditions of a commit that starts now.
     *
     * @throws Problem if the last write cannot be read
     */
    public Conditions resolveConditions() {
        return lastWrite == null || conditions.equals(Conditions.NEVER)
                ? conditions
                : new Conditions(conditions.ifMatch(), conditions.ifNoneMatch(), lastWrite.get());
    }

    /** The options of a put that keeps the expiry, and therefore requires the key to exist. */
    private WriteOptions keepingExpiry() {
        return new WriteOptions(conditions.ifMatch() == null
                ? new Conditions(new Conditions.Tags.Any(), conditions.ifNoneMatch())
                : conditions, idempotencyKey, null, movedFrom, true, lastWrite);
    }

    /**
     * The options of a put, with its {@code ttl} as the client wrote it.
     *
     * @throws Problem if that is malformed
     */
    public WriteOptions withTtlOfPut(Optional<String> ttl) {
        return ttl.filter(TimeToLive.KEEP::equals).isPresent()
                ? keepingExpiry()
                : withTimeToLive(ttl.map(TimeToLive::parse).orElse(null));
    }

    /** Whether a text can be an Idempotency-Key. */
    public static boolean isWellFormed(String idempotencyKey) {
        return !idempotencyKey.isEmpty() && idempotencyKey.length() <= MAX_LENGTH
                && idempotencyKey.chars().allMatch(c -> c > ' ' && c < 0x7f);
    }

    /**
     * Validates and returns an Idempotency-Key.
     *
     * @throws Problem if it is malformed
     */
    public static String checked(String idempotencyKey) {
        if (!isWellFormed(idempotencyKey)) {
            throw new Problem(Kind.BAD_REQUEST,
                    "Idempotency-Key must be 1 to " + MAX_LENGTH + " visible ASCII characters");
        }
        return idempotencyKey;
    }
}
