package io.kadmos.client.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

import io.kadmos.format.Json;

/**
 * A lock that a thread renews after each third of its TTL. The TTL is counted from before the request that was
 * confirmed. The lock counts as lost when two thirds have passed, which leaves the holder a third to stop. A lost lock
 * is never held again, even if a late renewal succeeds. Thread-safe.
 */
public final class Lease {

    /** The problem type of a lock that has ended without a release. */
    public static final String LOST = "/problems/lock-lost";
    public static final Duration MIN_TTL = Duration.ofSeconds(1);
    public static final Duration MAX_TTL = Duration.ofDays(3650);

    /** A request that timed out may acquire the lock later, so a waiting client repeats it this often. */
    private static final Duration LONG_POLL = Duration.ofSeconds(5);
    /** A renewal leaves a node that is silent for this part of the TTL, so that it can try three nodes. */
    private static final int ATTEMPTS_PER_TTL = 10;
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

    private final Nodes nodes;
    private final String key;
    private final Duration ttl;
    private final Grant grant;
    private final Thread renewer = new Thread(this::renewUntilEnd, "kadmos-lock");
    private final CompletableFuture<String> loss = new CompletableFuture<>();
    private Deadline confirmedAt;
    private @Nullable String lossReason;
    private boolean isReleased;

    private record Grant(String id, long fence, Deadline requestedAt) {}

    private Lease(Nodes nodes, String key, Duration ttl, Grant grant) {
        this.nodes = nodes;
        this.key = key;
        this.ttl = ttl;
        this.grant = grant;
        this.confirmedAt = grant.requestedAt();
    }

    /**
     * Acquires a lock, and waits for it until the deadline if another client holds it.
     *
     * @param waiting runs before each wait
     */
    public static Optional<Lease> acquire(Nodes nodes, String key, Duration ttl, Deadline deadline, Runnable waiting) {
        if (ttl.compareTo(MIN_TTL) < 0 || ttl.compareTo(MAX_TTL) > 0) {
            throw ClientFailure.invalid("the TTL of a lock must be between 1 second and 10 years");
        }
        Request.Body holder = Request.Body.of(UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8));
        int lateGrants = 0;
        while (true) {
            Optional<Lease> lease = request(nodes, key, ttl, holder).map(grant -> new Lease(nodes, key, ttl, grant));
            if (lease.isPresent() && !lease.get().after(1).hasPassed()) {
                lease.get().renewer.setDaemon(true);
                lease.get().renewer.start();
                return lease;
            } else if (lease.isPresent() && ++lateGrants == ATTEMPTS_PER_TTL) {
                throw new ClientFailure("the TTL of the lock must be longer, because the cluster needs more than a"
                        + " third of it to respond");
            } else if (lease.isEmpty() && deadline.hasPassed()) {
                return lease;
            } else if (lease.isEmpty()) {
                waiting.run();
                awaitFree(nodes, key, deadline.remainingUpTo(LONG_POLL));
            }
        }
    }

    private static Optional<Grant> request(Nodes nodes, String key, Duration ttl, Request.Body holder) {
        AtomicReference<Deadline> requestedAt = new AtomicReference<>(nodes.deadlineAfter(Duration.ZERO));
        try {
            return nodes.resume(() -> {
                requestedAt.set(nodes.deadlineAfter(Duration.ZERO));
                return Request.ofKey("LOCK", key).parameter("lease", "").parameter("ttl", Request.text(ttl))
                        .header("Content-Type", "text/plain").body(holder);
            }, response -> grant(response, requestedAt.getPlain()));
        } catch (ClientFailure failure) {
            if (failure.type().equals(ClientFailure.NODE_TOO_OLD)) { // such a node has granted a plain lock
                nodes.sendOnceToEach(Request.ofKey("UNLOCK", key).body(holder), Response::status,
                        (url, reason) -> failure.addSuppressed(new IOException(url + ": " + reason)));
            }
            throw failure;
        }
    }

    private static Optional<Grant> grant(Response response, Deadline requestedAt) throws IOException {
        if (response.status() == 423) {
            return Optional.empty();
        }
        String id = response.confirmedBy("Kadmos-Version").header("Kadmos-Lease");
        String fence = response.header("Kadmos-Fence");
        if (id == null) {
            throw new Response.TooOld("a renewing lock");
        }
        if (fence == null) { // a node omits the token of a write that many others have already followed
            throw new IOException("the response has no fencing token");
        }
        return Optional.of(new Grant(id, Long.parseLong(fence), requestedAt));
    }

    private static void awaitFree(Nodes nodes, String key, Duration limit) {
        nodes.send(Request.ofKey("GET", key).parameter("wait", Request.text(limit.plusMillis(1)))
                .header("If-None-Match", "*"),
                response -> response.status() == 304 || response.isAbsent() || response.successful().status() > 0);
    }

    /** The value of the header {@code Kadmos-Lease}, with which a transaction names this acquisition. */
    public String id() {
        return grant.id();
    }

    /** The condition of a transaction that this lease lasts. @throws ClientFailure 412 unless the lock is held */
    public Json condition() {
        if (!isHeld()) {
            throw notHeld(412);
        }
        return new Json().put("key", key).put("lease", grant.id());
    }

    /** Records that the {@link #condition} did not hold, and returns the failure of that transaction. */
    public synchronized ClientFailure markEnded() {
        if (isHeld()) {
            lossReason = "a transaction found that its lease had ended";
        }
        return notHeld(412);
    }

    private ClientFailure notHeld(int status) {
        return new ClientFailure(status, LOST,
                "the lock " + key + lossReason().map(reason -> " was lost, because " + reason).orElse(" is closed"));
    }

    public long fence() {
        return grant.fence();
    }

    /** Whether the lock is neither lost nor released. It reads the clock, so it is also right after a pause. */
    public synchronized boolean isHeld() {
        if (!isReleased && lossReason == null && after(2).hasPassed()) {
            lossReason = "no renewal was confirmed within two thirds of its TTL";
        }
        return !isReleased && lossReason == null;
    }

    /** The earliest time at which the lock can expire. */
    public Deadline expiry() {
        return after(3);
    }

    /** Completes with the reason if the lock is lost before its release. */
    public CompletionStage<String> loss() {
        return loss;
    }

    private synchronized Deadline after(int thirds) {
        return confirmedAt.plus(ttl.multipliedBy(thirds).dividedBy(3));
    }

    private void renewUntilEnd() {
        while (isHeld()) {
            try {
                if (after(1).hasPassed()) {
                    renew();
                } else {
                    Nodes.pause(after(1).remainingUpTo(CHECK_INTERVAL));
                }
            } catch (RuntimeException e) { // also from the application's source of tokens
                failed(e);
            }
        }
        Thread.interrupted(); // a release only interrupts the renewal, and not the listeners
        lossReason().ifPresent(loss::complete);
    }

    private void renew() {
        AtomicReference<Deadline> requestedAt = new AtomicReference<>(after(0));
        nodes.resume(() -> {
            requestedAt.set(nodes.deadlineAfter(Duration.ZERO));
            return update("renew", after(2)).parameter("ttl", Request.text(ttl));
        }, Lease::confirmed);
        synchronized (this) {
            if (isHeld()) {
                confirmedAt = requestedAt.getPlain();
            }
        }
    }

    /** Any failure but a lost lock may pass, such as a rejected token that is about to be replaced. */
    private void failed(RuntimeException cause) {
        synchronized (this) {
            boolean isFinal = after(2).hasPassed() || nodes.isClosed()
                    || (cause instanceof ClientFailure failure && failure.type().equals(LOST));
            if (isFinal && !isReleased && lossReason == null) {
                lossReason = "it could not be renewed: " + ClientFailure.describe(cause);
            }
        }
        if (isHeld()) {
            LockSupport.parkNanos(after(2).remainingUpTo(CHECK_INTERVAL).toNanos());
        }
    }

    private Request update(String function, Deadline deadline) {
        Duration share = ttl.dividedBy(ATTEMPTS_PER_TTL);
        return Request.ofKey("POST", key).parameter(function, grant.id()).until(deadline)
                .idleAtMost(share.compareTo(MIN_TTL) < 0 ? MIN_TTL : share);
    }

    private static int confirmed(Response response) throws IOException {
        if (response.status() == 400) {
            throw new Response.TooOld("a renewing lock");
        }
        return response.confirmedBy("Kadmos-Replicas").status();
    }

    private synchronized Optional<String> lossReason() {
        return Optional.ofNullable(lossReason);
    }

    /**
     * Stops the renewals and releases the lock, also on an interrupted thread. Further calls do nothing.
     *
     * @throws ClientFailure of the type {@link #LOST} if the lock was lost, or another if it is left to expire
     */
    public void release() {
        synchronized (this) {
            if (isReleased) {
                return;
            }
            if (isHeld()) {
                renewer.interrupt();
            }
            isReleased = true;
        }
        boolean wasInterrupted = Thread.interrupted();
        ClientFailure failure = null;
        try {
            nodes.send(update("unlock", expiry()), Lease::confirmed);
        } catch (ClientFailure e) {
            failure = e;
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
        if (lossReason().isPresent()) {
            throw notHeld(0);
        }
        if (failure != null) {
            throw failure;
        }
    }
}
