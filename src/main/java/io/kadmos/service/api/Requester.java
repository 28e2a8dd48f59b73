package io.kadmos.service.api;

import org.jspecify.annotations.Nullable;

import io.kadmos.access.Principal;
import io.kadmos.dht.call.RequestTrace;

/**
 * On whose behalf an operation runs.
 *
 * @param progress runs after each wait for the node during a stream, so that the client's time limits can restart
 */
public record Requester(Principal principal, @Nullable RequestTrace trace, Runnable progress, KeyAudit audit) {

    /** The node itself, in work that was authorized as a whole. */
    public static final Requester NODE = new Requester(Principal.UNRESTRICTED);

    public Requester(Principal principal) {
        this(principal, null, () -> {}, KeyAudit.NONE);
    }

    /** The same client, for work on other threads, which must not touch its connection. */
    public Requester detached(@Nullable RequestTrace ofWork) {
        return new Requester(principal, ofWork, () -> {}, audit);
    }
}
