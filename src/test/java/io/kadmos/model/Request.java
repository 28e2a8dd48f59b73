package io.kadmos.model;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A request, or a line of a batch. Fields that its kind does not use are null or empty.
 *
 * @param key also the prefix of a listing or an export, and the lock whose lease guards a transaction
 * @param keepsExisting {@code Overwrite: F}, or {@code existing=keep} in an import
 */
record Request(Kind kind, boolean isDav, String key, String destination, Text body, Options options,
        boolean keepsExisting, List<Request> lines) {

    /** Stands for the newest key of the history when the request is sent. */
    static final String NEWEST_COPY = "h/*";

    enum Kind {
        // Requests that change nothing
        GET, HEAD, LIST, PROPFIND, OPTIONS, PROPPATCH, EXPORT,
        // Writes of one key
        PUT, POST, ADD, APPEND, TOUCH, PATCH, LOCK, UNLOCK, MKCOL,
        // Writes of one or more keys
        DELETE, COPY, MOVE, BATCH, IMPORT,
        // A listing with values, a PUT with ttl=keep, and the requests for leases
        VALUES, KEEP, LEASE, RENEW, RELEASE,
        // Its lines are the list "then", and their conditions the list "if"
        TRANSACTION,
        // A POST that waits for a lock with a lease
        WAIT,
        // A listing with values of one moment
        SNAPSHOT,
        // A PUT with its condition in the query, and a batch that repeats a delete too often
        MISSPELT, OVERSIZED;

        boolean isLock() {
            return this == LOCK || this == LEASE || this == WAIT;
        }

        boolean isTransfer() {
            return this == COPY || this == MOVE;
        }

        boolean isPut() {
            return this == PUT || this == POST;
        }

        boolean isUpdate() {
            return this == ADD || this == APPEND || this == TOUCH || this == PATCH;
        }
    }

    /** {@code CURRENT} is {@code If-Match} with the version that the key has when the request is sent. */
    enum Condition {
        NONE, ABSENT, CURRENT, STALE
    }

    /** A body: a text that is padded with spaces. */
    record Text(String start, int length, Label label) {

        Text(String start, int length) {
            this(start, length, Label.TEXT);
        }

        String whole() {
            return start + " ".repeat(Math.max(0, length - start.length()));
        }
    }

    /** What most kinds of request can have. */
    record Options(String token, Duration ttl, Condition condition, String idempotencyKey) {

        static final Options NONE = new Options(Tokens.ADMIN, null, Condition.NONE, null);
    }

    static Request of(Kind kind, String key, Text body) {
        return new Request(kind, false, key, null, body, Options.NONE, false, List.of());
    }

    Request between(String source, String target) {
        return new Request(kind, isDav, source, target, body, options, keepsExisting, lines);
    }

    Request with(Options others) {
        return new Request(kind, isDav, key, destination, body, others, keepsExisting, lines);
    }

    Request with(List<Request> others) {
        return new Request(kind, isDav, key, destination, body, options, keepsExisting, others);
    }

    /** The upper bound of a listing is the key of its only line; null if it has none. */
    String before() {
        return (kind == Kind.LIST || kind == Kind.VALUES) && !lines.isEmpty() ? lines.getFirst().key() : null;
    }

    boolean isGuarded() {
        return kind == Kind.TRANSACTION && !key.isEmpty();
    }

    /** The operations on single keys or folders. */
    List<Request> operations() {
        return kind == Kind.BATCH || kind == Kind.TRANSACTION ? lines : List.of(this);
    }

    String route() {
        return isDav ? "/dav/" : "/kv/";
    }

    static String asFolder(String name) {
        return name.endsWith("/") ? name : name + "/";
    }

    static String asFile(String name) {
        return name.endsWith("/") ? name.substring(0, name.length() - 1) : name;
    }

    static String shortened(String key) {
        return key.replaceAll("k{20,}", "kkk…");
    }

    @Override
    public String toString() {
        return shortened(kind + " " + route() + key + (destination == null ? "" : " to " + destination)
                + (body == null
                        ? ""
                        : " '" + body.start + "' (" + body.whole().length() + " bytes, " + body.label
                                + ")")
                + (options.ttl == null ? "" : " ttl=" + options.ttl)
                + (options.condition == Condition.NONE ? "" : " if " + options.condition)
                + (options.idempotencyKey == null ? "" : " Idempotency-Key=" + options.idempotencyKey)
                + (keepsExisting ? " without overwriting" : "")
                + (options.token.equals(Tokens.ADMIN) ? "" : " as " + options.token)
                + lines.stream().map(line -> "\n        " + line).collect(Collectors.joining()));
    }
}
