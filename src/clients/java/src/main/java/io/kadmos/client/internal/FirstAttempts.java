package io.kadmos.client.internal;

import java.time.Duration;

/**
 * Shortens the first attempt of a {@linkplain Request#quick quick} request, so that a silent node delays it only
 * briefly. A slow cluster would then get each request twice, so a slow response suspends this. Thread-safe.
 */
final class FirstAttempts {

    static final Duration READ = Duration.ofSeconds(1);
    /** Longer than the default deadline of a node, which therefore reports its own failure first. */
    static final Duration WRITE = Duration.ofSeconds(3);

    private static final Duration SLOW_TIME = Duration.ofSeconds(20);

    private volatile Deadline slowUntil = Deadline.after(Duration.ZERO);

    /** Limits the wait for the response to begin. */
    Attempt shorten(Attempt attempt, Request request) {
        if (slowUntil.hasPassed()) {
            request.firstLimit().ifPresent(attempt::expectResponseWithin);
        }
        return attempt;
    }

    /** Records that the response to any attempt has begun. */
    void responded(Request request, Deadline requestedAt) {
        if (request.firstLimit().filter(limit -> requestedAt.plus(limit).hasPassed()).isPresent()) {
            suspend();
        }
    }

    void suspend() {
        slowUntil = Deadline.after(SLOW_TIME);
    }
}
