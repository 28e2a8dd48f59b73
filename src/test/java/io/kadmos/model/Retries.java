package io.kadmos.model;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

import io.kadmos.model.Exchange.Change;

/** The writes with an {@code Idempotency-Key} that have been applied. */
final class Retries {

    private static final Duration RECOGNIZED = Duration.ofMinutes(10);

    private final Map<String, Instant> applied = new HashMap<>();
    private final Map<String, String> pinnedKeys = new HashMap<>();

    /** Returns the key that the first attempt chose, because a request for another key is no retry. */
    String pinKey(Request request, String chosen) {
        String id = request.options().idempotencyKey();
        return id == null ? chosen : pinnedKeys.computeIfAbsent(id, _ -> chosen);
    }

    void applied(Exchange exchange, Change change) {
        Request request = exchange.request;
        String id = request.options().idempotencyKey();
        if (id != null && request.kind() == Request.Kind.TRANSACTION && exchange.changes.isEmpty()) {
            require(id, exchange, change);
        }
        // Exception: requests for folders ignore the header.
        if (id != null && isOfTarget(request, change) && !(request.isDav() && change.key().endsWith("/"))) {
            require(id, exchange, change);
        }
    }

    /** WebDAV stores a file without the final slash of its destination. */
    private static boolean isOfTarget(Request request, Change change) {
        if (!request.kind().isTransfer()) {
            return change.key().equals(request.key());
        }
        return change.key().equals(request.isDav() && change.after() != null
                ? Request.asFile(request.destination())
                : request.destination());
    }

    private void require(String id, Exchange exchange, Change change) {
        Instant earlier = applied.put(id, change.time());
        Violation.require(earlier == null || earlier.plus(RECOGNIZED).isBefore(change.time()),
                "a retry is applied at most once", exchange);
    }

    boolean isRecognized(Request operation, Instant now) {
        return applied.get(operation.options().idempotencyKey()).plus(RECOGNIZED).isAfter(now);
    }

    boolean wasApplied(Request operation) {
        return applied.containsKey(operation.options().idempotencyKey());
    }
}
