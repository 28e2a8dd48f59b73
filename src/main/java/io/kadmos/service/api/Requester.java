package io.kadmos.service.api;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.access.Action;
import io.kadmos.access.Principal;
import io.kadmos.dht.call.Call;
import io.kadmos.dht.call.RequestTrace;
import io.kadmos.dht.id.Key;
import io.kadmos.problem.Outcomes;

/**
 * On whose behalf an operation runs.
 *
 * @param progress runs after each wait for the node during a stream, so that the client's time limits can restart
 * @param permission throws if the client has lost the right to the operation. It runs before each commit and chunk
 * @param isBulk whether its writes are part of a batch or an import, and wait for a busy replica
 * @param activity null for work that the request log does not cover
 * @param isAbandoned whether the client may have given up during a long pause of this node, so that no write may start
 */
public record Requester(Principal principal, @Nullable RequestTrace trace, Runnable progress, KeyAudit audit,
        Runnable permission, boolean isBulk, @Nullable RequestActivity activity, BooleanSupplier isAbandoned,
        Queueing queueing) {

    /** The node itself, in work that was authorized as a whole. */
    public static final Requester NODE = new Requester(Principal.UNRESTRICTED);

    public Requester(Principal principal) {
        this(principal, null, () -> {}, KeyAudit.NONE);
    }

    public Requester(Principal principal, @Nullable RequestTrace trace, Runnable progress, KeyAudit audit) {
        this(principal, trace, progress, audit, () -> {}, false, null, () -> false, Queueing.NEVER);
    }

    /** The same client, whose work is recorded for the request log. */
    public Requester recording(RequestActivity into) {
        return new Requester(principal, trace, progress, audit, permission, isBulk, into, isAbandoned, queueing);
    }

    /** The same client, whose writes stop once a check finds its request abandoned. */
    public Requester until(BooleanSupplier abandonment) {
        return new Requester(principal, trace, progress, audit, permission, isBulk, activity, abandonment, queueing);
    }

    /** The same client, whose expensive work waits for the capacity of the cluster. */
    public Requester with(Queueing other) {
        return new Requester(principal, trace, progress, audit, permission, isBulk, activity, isAbandoned, other);
    }

    /** The same client, whose operations wait by another rule. Work that never waits is unchanged. */
    public Requester with(Queueing.Rule rule) {
        return with(queueing.with(rule));
    }

    /** The same client, with another check that runs before each commit. */
    public Requester alsoChecking(Runnable check) {
        return new Requester(principal, trace, progress, audit, () -> {
            permission.run();
            check.run();
        }, isBulk, activity, isAbandoned, queueing);
    }

    /**
     * Runs before each write.
     *
     * @throws Problem if the client has lost its permission, or may have given up
     */
    public void requireMayWrite() {
        permission().run();
        if (isAbandoned.getAsBoolean()) {
            throw Outcomes.afterPause();
        }
    }

    /** Adds to the activity of the request, if that is recorded. */
    public void note(Consumer<RequestActivity> addition) {
        if (activity != null) {
            addition.accept(activity);
        }
    }

    /** A call to the node that is traced and recorded as a part of the request. */
    public Call call(Duration timeout) {
        RequestTrace observed = activity == null ? trace : activity.observe(trace);
        return new Call(timeout,
                queueing.blocked().equals(Queueing.UNOBSERVED)
                        ? observed
                        : new BlockedTrace(observed, queueing.blocked()));
    }

    /** Equal for the requests of one token or identity. */
    public String client() {
        return principal.token().identities().toString();
    }

    /** The same client, for work on other threads, which must not touch its connection. */
    public Requester detached(@Nullable RequestTrace ofWork) {
        return new Requester(principal, ofWork, () -> {}, audit, permission, isBulk, activity, isAbandoned, queueing);
    }

    /** The same client in a batch or an import. */
    public Requester inBulk() {
        return new Requester(principal, trace, progress, audit, permission, true, activity, isAbandoned, queueing);
    }

    /** The same client in an operation that a revocation stops, but the expiry of its token does not. */
    public Requester whileAllowed(Action action, Key key) {
        return whilePermitted(client -> client.require(action, key));
    }

    /** Like {@link #whileAllowed}, with a check that throws if a permission is missing. */
    public Requester whilePermitted(Consumer<Principal> check) {
        return new Requester(principal, trace, progress, audit, () -> check.accept(principal.ignoringExpiry()), isBulk,
                activity, isAbandoned, queueing);
    }
}
