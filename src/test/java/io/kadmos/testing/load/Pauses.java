package io.kadmos.testing.load;

import java.time.Duration;

/** Measures how long the clients of a cluster had to wait. Thread-safe. */
public final class Pauses {

    private long lastResponse;
    private long longestSilence;
    private long longestRequest;
    private long longestOperation;

    public Pauses(long nowNanos) {
        lastResponse = nowNanos;
    }

    /** Records a completed request. Only a definite result counts as a response. */
    synchronized void requestEnded(long calledAt, long endedAt, boolean isAnswered) {
        longestRequest = Math.max(longestRequest, endedAt - calledAt);
        if (isAnswered) {
            longestSilence = Math.max(longestSilence, endedAt - lastResponse);
            lastResponse = Math.max(lastResponse, endedAt);
        }
    }

    /** Records a completed operation, including all its retries. */
    synchronized void operationEnded(long calledAt, long endedAt) {
        longestOperation = Math.max(longestOperation, endedAt - calledAt);
    }

    /** The longest interval so far in which no client got a response. */
    synchronized Duration longestSilence(long nowNanos) {
        return Duration.ofNanos(Math.max(longestSilence, nowNanos - lastResponse));
    }

    synchronized Duration longestRequest() {
        return Duration.ofNanos(longestRequest);
    }

    /** The longest duration of a single operation, including retries. */
    synchronized Duration longestOperation() {
        return Duration.ofNanos(longestOperation);
    }
}
