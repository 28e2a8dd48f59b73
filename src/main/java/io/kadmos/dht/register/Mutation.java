package io.kadmos.dht.register;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.OpId;

/**
 * A write requested by a client: an operation ID that is the same for all its retries (protocol.md R11), conditions,
 * and an effect. Immutable and thread-safe.
 */
public record Mutation(OpId op, Conditions conditions, Effect effect) {

    /** All parts are required. */
    public Mutation {
        Objects.requireNonNull(op);
        Objects.requireNonNull(conditions);
        Objects.requireNonNull(effect);
    }

    /** The TTL of the value that the write sets; empty if it sets no value, or a value that does not expire. */
    public Optional<Duration> timeToLive() {
        return switch (effect) {
            case Effect.Put(_, var timeToLive) -> Optional.ofNullable(timeToLive);
            case Effect.Update(_, var timeToLive) -> Optional.ofNullable(timeToLive);
            case Effect.Delete() -> Optional.empty();
        };
    }

    /** Whether the write is rejected while the disk of a member is above its high watermark. */
    public boolean needsFreeSpace() {
        return switch (effect) {
            case Effect.Put _ -> true;
            case Effect.Update(var function, _) -> function.needsFreeSpace();
            case Effect.Delete() -> false;
        };
    }

    /** What a write does to a key. */
    public sealed interface Effect {

        /** Sets the value, with an optional TTL that starts when the gateway receives the request. */
        record Put(Body body, @Nullable Duration timeToLive) implements Effect {}

        /**
         * Atomically computes a new value from the current one, regardless of concurrent writes (protocol.md R20).
         *
         * @param timeToLive starts when the gateway receives the request; null to keep the expiry. The result of the
         *     function may choose another expiry
         */
        record Update(Function function, @Nullable Duration timeToLive) implements Effect {}

        /** Removes the value. It succeeds also if the key holds none. */
        record Delete() implements Effect {}
    }

    /**
     * The function of an update. It must be pure, because a gateway may apply it several times until one result is
     * chosen, and fast, because it runs on the event loop.
     */
    @FunctionalInterface
    public interface Function {

        /** Applies the function to the value of the key; null if it holds none. */
        Next apply(@Nullable Body present);

        /**
         * Whether the gateway may batch many such updates of one key. Each must then take only microseconds and produce
         * a value of a few bytes.
         */
        default boolean isSmall() {
            return false;
        }

        /** Whether the update is rejected while the disk of a member is above its high watermark. */
        default boolean needsFreeSpace() {
            return true;
        }
    }

    /** The result of a function. */
    public sealed interface Next {

        /**
         * The new value.
         *
         * @param changes the number of client updates that produced it
         * @param expiry null for the expiry that the update requests. A new key that keeps its expiry gets the TTL of
         *     the update. Only an update with a TTL may choose another TTL, because only its start has been timed
         */
        record Value(Body body, int changes, @Nullable Expiry expiry) implements Next {

            /** The result of a single update, with the expiry that the update requests. */
            public Value(Body body) {
                this(body, 1, null);
            }

            /** The result of a single update that chooses its expiry. */
            public Value(Body body, Expiry expiry) {
                this(body, 1, expiry);
            }
        }

        /** The function has no result for this value, and the key keeps it. */
        record None(Refused.Reason reason) implements Next {}
    }
}
