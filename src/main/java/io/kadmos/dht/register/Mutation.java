package io.kadmos.dht.register;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.OpId;

/**
 * A write as a client asks for it: an op id that is the same for each of its retries (protocol.md R11), conditions, and
 * an effect. Immutable, safe on any thread.
 */
public record Mutation(OpId op, Conditions conditions, Effect effect) {

    /** All parts are required. */
    public Mutation {
        Objects.requireNonNull(op);
        Objects.requireNonNull(conditions);
        Objects.requireNonNull(effect);
    }

    /** How long the value that the write sets is to live; empty if it sets none, or one without end. */
    public Optional<Duration> timeToLive() {
        return switch (effect) {
            case Effect.Put(_, var timeToLive) -> Optional.ofNullable(timeToLive);
            case Effect.Update(_, var timeToLive, _) -> Optional.ofNullable(timeToLive);
            case Effect.Delete() -> Optional.empty();
        };
    }

    /** What a write does to a key. */
    public sealed interface Effect {

        /** Sets the value, without end or for a time to live that begins when the gateway takes the request. */
        record Put(Body body, @Nullable Duration timeToLive) implements Effect {}

        /**
         * Makes a new value of the present one in one step, whatever else is written (protocol.md R20).
         *
         * @param timeToLive begins when the gateway takes the request; null for none
         * @param keepsExpiry whether an existing value keeps its expiry, so that the TTL applies to a new key only
         */
        record Update(Function function, @Nullable Duration timeToLive, boolean keepsExpiry) implements Effect {

            /** An update that replaces the expiry if it has a TTL, and keeps the expiry otherwise. */
            public Update(Function function, @Nullable Duration timeToLive) {
                this(function, timeToLive, timeToLive == null);
            }
        }

        /** Removes the value. It succeeds also if the key holds none. */
        record Delete() implements Effect {}
    }

    /**
     * What a change does to a value. Pure, for a gateway may apply it several times until one result is chosen, and
     * quick, for it runs on the event loop.
     */
    @FunctionalInterface
    public interface Function {

        /** Applies the function to the value of the key; null if it holds none. */
        Next apply(@Nullable Body present);

        /**
         * Whether the gateway may make many such changes of one key together, while others of them wait. Each takes
         * microseconds then, and makes a value of a few bytes.
         */
        default boolean isSmall() {
            return false;
        }
    }

    /** What comes of a function. */
    public sealed interface Next {

        /**
         * The new value.
         *
         * @param changes how many changes of clients made it
         */
        record Value(Body body, int changes) implements Next {

            /** What one change made. */
            public Value(Body body) {
                this(body, 1);
            }
        }

        /** The function has no result for this value, and the key keeps it. */
        record None(Refused.Reason reason) implements Next {}
    }
}
