package io.kadmos.model;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

import io.kadmos.model.Exchange.Change;

/** The writes with an {@code Idempotency-Key} that have been applied, and the requests with one that have succeeded. */
final class Retries {

    private static final Duration RECOGNIZED = Duration.ofMinutes(10);

    private final Map<String, Instant> applied = new HashMap<>();
    private final Map<String, String> versions = new HashMap<>();
    private final Map<String, Exchange> appliedBy = new HashMap<>();
    private final Map<String, String> pinnedKeys = new HashMap<>();
    private final Map<Request, Exchange> succeeded = new HashMap<>();
    private final Map<Request, List<Exchange>> attempts = new HashMap<>();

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
        // Exception: a request for a folder that did not finish continues, and writes its marker again.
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
        versions.put(id, change.version());
        appliedBy.put(id, exchange);
        Violation.require(earlier == null || earlier.plus(RECOGNIZED).isBefore(change.time()),
                "a retry is applied at most once", exchange);
    }

    /**
     * Checks a request against the success of an earlier attempt that did not overlap it, and returns whether it had
     * one.
     */
    boolean checkRepetition(Exchange exchange) {
        Request request = exchange.request;
        Exchange first = succeeded.get(request);
        if (first == null || !first.began.plus(RECOGNIZED).isAfter(exchange.began)) {
            return false;
        }
        boolean hasSamePolicies = Stream.concat(first.policies.stream(), exchange.policies.stream()).distinct()
                .count() == 1;
        // Exception: that a write-once key already had the bytes counts only while the key is write-once.
        boolean metSameBytes = first.changes.isEmpty() && request.kind() != Request.Kind.UNLOCK;
        if (metSameBytes && !hasSamePolicies) {
            return false;
        }
        Violation.require(exchange.changes.isEmpty(), "a request that has succeeded never acts again", exchange);
        // Exception: a new policy, a lost permission, or the loss of the source of the same bytes may refuse it.
        Violation.require(exchange.hasSucceeded() || exchange.hasMetFault || !hasSamePolicies || metSameBytes
                || hasLostFirstValue(exchange) || !request.options().token().equals(Tokens.ADMIN),
                "a repetition reports the success", exchange);
        return true;
    }

    /** Whether a value is the one that an earlier put with the same idempotency key has stored, with other bytes. */
    boolean isOtherFirstValue(Request put, Value value) {
        return isFirstValue(put, value) && !value.content().equals(put.body().whole());
    }

    /**
     * Whether an applied update, lock or transaction had the same idempotency key and other content, and nothing has
     * happened since that would hide this. A renewal hides nothing.
     */
    boolean isReuse(Exchange exchange) {
        Request request = exchange.request;
        Exchange first = appliedBy.get(request.options().idempotencyKey());
        if (first == null || !isRecognized(request, exchange.began)) {
            return false;
        }
        if (request.kind() == Request.Kind.TRANSACTION) {
            return !first.request.lines().equals(request.lines());
        }
        Value left = first.atEnd().get(request.key());
        return (request.kind().isUpdate() || request.kind().isLock()) && left != null
                && !Objects.equals(first.request.body(), request.body()) && exchange.valuesOf(request.key())
                        .anyMatch(value -> value.version().equals(left.version())
                                || (request.kind() == Request.Kind.LEASE && value.type().equals(left.type())));
    }

    /** Exception: a repeated put cannot be compared with a value that has lost a chunk. */
    boolean hasLostFirstValue(Exchange exchange) {
        return exchange.valuesOf(exchange.request.key())
                .anyMatch(value -> isFirstValue(exchange.request, value) && value.origin().isLost());
    }

    private boolean isFirstValue(Request put, Value value) {
        return (put.kind().isPut() || put.kind() == Request.Kind.KEEP) && value != null
                && value.version().equals(versions.get(put.options().idempotencyKey()));
    }

    void ended(Exchange exchange) {
        Request request = exchange.request;
        if (request.options().idempotencyKey() != null && request.kind() != Request.Kind.TRANSACTION
                && exchange.hasSucceeded() && !exchange.isInterleaved) {
            succeeded.putIfAbsent(request, exchange);
        }
    }

    /** Whether another attempt of a transaction had other versions in its conditions, and so was another request. */
    boolean hadOtherConditions(Exchange exchange) {
        return attempts.getOrDefault(exchange.request, List.of()).stream()
                .anyMatch(other -> !Objects.equals(other.lease, exchange.lease) || exchange.request.lines().stream()
                        .anyMatch(line -> line.options().condition() == Request.Condition.CURRENT
                                && !other.versionFor(line).equals(exchange.versionFor(line))));
    }

    void began(Exchange exchange) {
        if (exchange.request.options().idempotencyKey() != null) {
            attempts.computeIfAbsent(exchange.request, _ -> new ArrayList<>()).add(exchange);
        }
    }

    /** Whether another attempt has succeeded, however long ago, or has lost its success to a fault. */
    boolean mayHaveSucceeded(Exchange exchange) {
        return attempts.getOrDefault(exchange.request, List.of()).stream()
                .anyMatch(other -> other != exchange && (other.hasSucceeded() || other.hasMetFault));
    }

    boolean isRecognized(Request operation, Instant now) {
        return applied.get(operation.options().idempotencyKey()).plus(RECOGNIZED).isAfter(now);
    }

    boolean wasApplied(Request operation) {
        return applied.containsKey(operation.options().idempotencyKey());
    }
}
