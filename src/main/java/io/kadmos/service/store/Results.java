package io.kadmos.service.store;

import java.util.Optional;

import io.kadmos.dht.register.LastWrite;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.OutcomeUnknown;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.Refused;
import io.kadmos.dht.register.Refused.Reason;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.value.MergePatch;
import io.kadmos.service.value.ValueUpdate;

/** Unwraps successful outcomes, and throws a {@link Problem} for failures. Thread-safe. */
public record Results(int maxValueBytes) {

    /**
     * The value that was read, if the key exists.
     *
     * @throws Problem if the read failed
     */
    public static Optional<Read.Value> read(ReadOutcome outcome) {
        return switch (outcome) {
            case Read(var value) -> value;
            case NotApplied(var reason) -> throw Outcomes.notApplied(reason);
        };
    }

    /**
     * The result of a successful write.
     *
     * @param isRepeatable whether the request is safe to repeat, for example because it has an Idempotency-Key
     * @throws Problem if the write was not applied or its outcome is unknown
     */
    public Written written(WriteOutcome outcome, boolean isRepeatable) {
        return switch (outcome) {
            case Written written -> written;
            case PreconditionFailed failed -> throw Outcomes.preconditionFailed(failed);
            case Refused(var reason) -> throw refused(reason);
            case NotApplied(var reason) -> throw Outcomes.notApplied(reason);
            case OutcomeUnknown unknown -> throw Outcomes.unknown(unknown, isRepeatable);
        };
    }

    /** Why a value cannot be changed in this way. */
    private Problem refused(Reason reason) {
        if (reason instanceof LastWrite.Superseded) {
            return new Problem(Kind.PRECONDITION_FAILED, "the key must stay unchanged during a write with"
                    + " \"lockKey\", but another request has deleted it, or may have; check that you hold the lock");
        }
        return switch ((ValueUpdate.Cause) reason) {
            case ABSENT -> new Problem(Kind.NOT_FOUND, "the key does not exist; create it with PUT first");
            case TOO_LARGE -> new Problem(Kind.VALUE_TOO_LARGE, "the value must be at most " + maxValueBytes
                    + " bytes before and after an update").with("limit", maxValueBytes);
            case NOT_A_NUMBER -> unsuitable("the stored value must be a signed 64-bit decimal integer");
            case OVERFLOW -> unsuitable("the sum must fit in a signed 64-bit integer");
            case OTHER_ENCODING -> unsuitable("the request must have the same Content-Encoding as the stored value");
            case NOT_JSON -> unsuitable("the stored value must be " + MergePatch.FORM);
        };
    }

    private static Problem unsuitable(String why) {
        return new Problem(Kind.UNSUITABLE_VALUE, why);
    }
}
