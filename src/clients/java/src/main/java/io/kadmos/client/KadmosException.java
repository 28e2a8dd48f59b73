package io.kadmos.client;

import java.util.function.Supplier;

import io.kadmos.client.internal.ClientFailure;

/** An operation has failed, and the client has already made the retries that are safe. */
public final class KadmosException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final int status;
    private final String type;
    private final boolean isOutcomeUnknown;

    KadmosException(ClientFailure failure) {
        super(failure.getMessage(), failure.getCause());
        this.status = failure.status();
        this.type = failure.type();
        this.isOutcomeUnknown = failure.isOutcomeUnknown();
        for (Throwable suppressed : failure.getSuppressed()) {
            addSuppressed(suppressed);
        }
    }

    static <T> T translating(Supplier<T> operation) {
        try {
            return operation.get();
        } catch (ClientFailure failure) {
            throw new KadmosException(failure);
        }
    }

    /**
     * Whether a write may have been applied, or may still be applied later. Repeating such a write can apply it twice.
     * If this is false, the operation has had no effect and never will.
     */
    public boolean isOutcomeUnknown() {
        return isOutcomeUnknown;
    }

    /** The HTTP status with which the request was rejected, such as 412 for a condition; 0 for any other failure. */
    public int status() {
        return status;
    }

    /**
     * The problem type of a rejection, such as {@code /problems/precondition-failed}. The client adds the type
     * {@code /client/invalid-argument}. Empty for any other failure.
     */
    public String type() {
        return type;
    }
}
