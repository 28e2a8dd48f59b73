package io.kadmos.simulation.checkers;

import java.util.Optional;

import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.Version;

/**
 * One attempt of an operation on one key, as a client observed it. Retries of a write are separate attempts with the
 * same operation ID.
 *
 * @param number unique in the history; the value that a put stores carries this number
 * @param endedAt when the outcome arrived; {@link #NEVER} if the attempt may still take effect
 * @param knewTime whether the gateway had a trusted clock when it was called. A gateway without one returns expired
 *     values (protocol.md G6)
 */
public record Attempt(int number, long calledAt, long endedAt, Action action, Outcome outcome, boolean knewTime) {

    /** The end time of an attempt whose outcome is unknown. */
    public static final long NEVER = Long.MAX_VALUE;

    /** Creates an attempt through a gateway that had a trusted clock. */
    public Attempt(int number, long calledAt, long endedAt, Action action, Outcome outcome) {
        this(number, calledAt, endedAt, action, outcome, true);
    }

    /** Whether the linearization must include this attempt. */
    public boolean isCertain() {
        return !(outcome instanceof Outcome.Unknown);
    }

    /** The operation ID, if this attempt is a write. */
    public Optional<OpId> op() {
        return switch (action) {
            case Action.Get() -> Optional.empty();
            case Action.Put(var op, _, _) -> Optional.of(op);
            case Action.Delete(var op, _) -> Optional.of(op);
        };
    }

    /** The requested operation. */
    public sealed interface Action {

        record Get() implements Action {}

        /** A write with the TTL of its value, or {@link #NEVER} if the value does not expire. */
        record Put(OpId op, Condition condition, long ttlNanos) implements Action {}

        record Delete(OpId op, Condition condition) implements Action {}
    }

    /** The precondition of a write. */
    public sealed interface Condition {

        record None() implements Condition {}

        /** The key must have exactly this version. */
        record Match(Version version) implements Condition {}

        /** The key must have a value. */
        record MatchAny() implements Condition {}

        /** The key must be absent or have a different version. */
        record NoMatch(Version version) implements Condition {}

        /** The key must be absent. */
        record Absent() implements Condition {}
    }

    /** The result of an attempt. */
    public sealed interface Outcome {

        /** A read returned the value that attempt {@code writer} wrote. */
        record Found(int writer, Version version) implements Outcome {}

        /** A read found the key absent. */
        record Nothing() implements Outcome {}

        /** The write was applied, by this attempt or an earlier attempt of the same operation. */
        record Written(Version version, boolean created) implements Outcome {}

        /** The delete was applied, as in {@link Written}, but the response does not say whether a value existed. */
        record Removed() implements Outcome {}

        /** The condition did not hold for the {@code current} version. */
        record Failed(Optional<Version> current) implements Outcome {}

        /** The write may have been applied or may be applied later, with this version if the version is known. */
        record Unknown(Optional<Version> version) implements Outcome {}

        /** The attempt had no effect and never will. */
        record NeverHappened() implements Outcome {}
    }
}
