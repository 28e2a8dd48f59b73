package io.kadmos.client.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/**
 * The requests with which one holder acquires a lock. If they fail after the lock may have been granted, the lock is
 * released, because nobody else would do so before it expires.
 */
final class Acquisition {

    /** A request that timed out may acquire the lock later, so a waiting client repeats it this often. */
    private static final Duration LONG_POLL = Duration.ofSeconds(5);
    private static final int MAX_LATE_GRANTS = 10;

    private final Nodes nodes;
    private final String key;
    private final Duration ttl;
    private final Deadline wait;
    private final Deadline limit;
    private final Request.Body holder = Request.Body.of(UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8));
    private Deadline requestedAt;
    /** Whether the latest response has granted the lock, even if that grant was of no use. */
    private boolean isGranted;

    /** A lease, whose TTL has begun no earlier than at {@code requestedAt}. */
    record Grant(String id, long fence, Deadline requestedAt) {}

    /**
     * Prepares an acquisition.
     *
     * @param wait until when to wait for another holder; unless it is {@link Deadline#never}, also for an outage
     * @param limit when to end all requests
     */
    Acquisition(Nodes nodes, String key, Duration ttl, Deadline wait, Deadline limit) {
        this.nodes = nodes;
        this.key = key;
        this.ttl = ttl;
        this.wait = wait;
        this.limit = limit;
        this.requestedAt = nodes.deadlineAfter(Duration.ZERO);
    }

    /** Returns a grant with more than two thirds of its TTL left; empty if the lock is still taken after the wait. */
    Optional<Grant> run(Runnable waiting) {
        try {
            return requestUntilGranted(waiting);
        } catch (ClientFailure failure) {
            if (isGranted || failure.isOutcomeUnknown()) {
                release(failure);
            }
            throw failure;
        }
    }

    private Optional<Grant> requestUntilGranted(Runnable waiting) {
        int lateGrants = 0;
        while (true) {
            Optional<Grant> grant = nodes.resume(this::request, this::read);
            if (grant.isPresent() ? !requestedAt.plus(ttl.dividedBy(3)).hasPassed() : wait.hasPassed()) {
                return grant;
            } else if (grant.isEmpty()) {
                waiting.run();
                nodes.resume(this::longPoll, response -> response.status() == 304 || response.isAbsent()
                        || response.successful().status() > 0);
            } else if (++lateGrants == MAX_LATE_GRANTS) {
                throw new ClientFailure("the TTL of the lock must be longer, because the cluster needs more than a"
                        + " third of it to respond");
            }
        }
    }

    private Request request() {
        requestedAt = nodes.deadlineAfter(Duration.ZERO);
        return timed(Request.ofKey("LOCK", key), Duration.ZERO).parameter("lease", "")
                .parameter("ttl", Request.text(ttl)).header("Content-Type", "text/plain").body(holder).lingering();
    }

    private Request longPoll() {
        Duration time = wait.remainingUpTo(LONG_POLL).plusMillis(1);
        return timed(Request.ofKey("GET", key), time).parameter("wait", Request.text(time)).header("If-None-Match",
                "*");
    }

    private Request timed(Request request, Duration silence) {
        request.until(limit).idleAtMost(silence.plus(nodes.shareOf(limit.remaining().minus(silence))));
        return wait.isNever() ? request : request.retryingUntil(wait);
    }

    private Optional<Grant> read(Response response) throws IOException {
        if (response.status() == 423) {
            isGranted = false;
            return Optional.empty();
        }
        String id = response.confirmedBy("Kadmos-Version").header("Kadmos-Lease");
        String fence = response.header("Kadmos-Fence");
        isGranted = true;
        if (id == null) { // such a node has granted a plain lock
            throw new Response.TooOld("a renewing lock");
        }
        if (fence == null) { // a node omits the token of a write that many others have already followed
            throw new IOException("the response has no fencing token");
        }
        return Optional.of(new Grant(id, Long.parseLong(fence), requestedAt));
    }

    /** The body names this holder, so the request cannot release the lock of another one. */
    private void release(ClientFailure cause) {
        try {
            nodes.sendDespiteCancellation(Request.ofKey("UNLOCK", key).body(holder),
                    response -> response.status() == 423 || response.successful().status() > 0);
        } catch (ClientFailure failure) {
            cause.addSuppressed(failure);
        }
    }
}
