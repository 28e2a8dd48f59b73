package io.kadmos.access;

import java.time.Duration;

import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * The rate limit per client. Each operation of a batch counts as a request. The keys of transactions have a bucket of
 * their own, so that the debt of a large transaction does not block other requests, such as the renewal of a lock.
 * Thread-safe.
 */
public final class RateLimit {

    private final int requestsPerSecond;
    private final RateLimiter requests;
    private final RateLimiter transactionKeys;

    /** A limit in requests per second per client; 0 for no limit. */
    public RateLimit(int requestsPerSecond) {
        this.requestsPerSecond = requestsPerSecond;
        this.requests = new RateLimiter(Math.max(1, requestsPerSecond), System::nanoTime);
        this.transactionKeys = new RateLimiter(Math.max(1, requestsPerSecond), System::nanoTime);
    }

    /** Whether there is a limit. */
    public boolean isOn() {
        return requestsPerSecond > 0;
    }

    /**
     * Counts a request.
     *
     * @throws Problem if it is one too many
     */
    public void count(ClientNetwork client) {
        if (isOn() && !requests.admits(client)) {
            throw exceeded("requests", 1);
        }
    }

    /**
     * Counts the keys of a transaction.
     *
     * @throws Problem if earlier transactions have used up the limit
     */
    public void countTransaction(ClientNetwork client, int keys) {
        Duration wait = isOn() ? transactionKeys.admit(client, keys) : Duration.ZERO;
        if (wait.isPositive()) {
            throw exceeded("keys in transactions", wait.minusNanos(1).toSeconds() + 1);
        }
    }

    private Problem exceeded(String unit, long retryAfterSeconds) {
        return new Problem(Kind.RATE_LIMITED,
                "this node accepts at most " + requestsPerSecond + " " + unit + " per second from one address")
                .withHeader("Retry-After", Long.toString(retryAfterSeconds)).with("retryable", true);
    }
}
