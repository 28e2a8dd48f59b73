package io.kadmos.access;

import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/** The rate limit per client. Each operation of a batch counts as a request. Thread-safe. */
public final class RateLimit {

    private final int requestsPerSecond;
    private final RateLimiter limiter;

    /** A limit in requests per second per client; 0 for no limit. */
    public RateLimit(int requestsPerSecond) {
        this.requestsPerSecond = requestsPerSecond;
        this.limiter = new RateLimiter(Math.max(1, requestsPerSecond), System::nanoTime);
    }

    /** Whether there is a limit. */
    public boolean isOn() {
        return requestsPerSecond > 0;
    }

    /** Counts a request. @throws Problem if it is one too many */
    public void count(ClientNetwork client) {
        if (isOn() && !limiter.admits(client)) {
            throw new Problem(Kind.RATE_LIMITED, "this node accepts at most " + requestsPerSecond + " requests per"
                    + " second from one address").withHeader("Retry-After", "1").with("retryable", true);
        }
    }

    /** Counts the further keys of an admitted transaction, which could never run if they all had to fit at once. */
    public void charge(ClientNetwork client, int keys) {
        if (isOn()) {
            limiter.charge(client, keys);
        }
    }
}
