package io.kadmos.model;

import static io.kadmos.model.Violation.require;

import java.util.List;
import java.util.NavigableMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.model.Exchange.Change;
import io.kadmos.model.PolicyFile.Mode;
import io.kadmos.model.PolicyFile.Policy;
import io.kadmos.model.Request.Kind;

/** Checks that a response is true: a success is complete, and a refusal has a cause and no effect. */
record ResponseRules(Exchange exchange, Retries retries) {

    void check() {
        Request request = exchange.request;
        if (exchange.isStopped()) {
            return;
        }
        require(exchange.status() != 500, "no request fails unexpectedly", exchange);
        checkUnknownOutcome();
        if (retries.checkRepetition(exchange)) {
            return;
        }
        if (retries.isReuse(exchange)) {
            require(exchange.status() == 422 && exchange.changes.isEmpty(),
                    "other content with a used idempotency key is refused", exchange);
            return;
        }
        switch (request.kind()) {
            case GET, HEAD, LIST, VALUES, SNAPSHOT, PROPFIND, EXPORT -> new ReadRules(exchange).check();
            case OPTIONS, PROPPATCH -> require(exchange.status() != 0, "only a download breaks off", exchange);
            case MISSPELT -> require(exchange.status() == 400, "an unknown parameter fails a write", exchange);
            case OVERSIZED -> require(exchange.status() == 413, "an oversized batch fails as a whole", exchange);
            case IMPORT -> checkImport();
            case BATCH -> checkBatch();
            case TRANSACTION -> {
                if (exchange.status() == 422) {
                    require(exchange.changes.isEmpty() && retries.hadOtherConditions(exchange),
                            "a retry is not refused", exchange);
                } else if (new TransactionRules(exchange).hasRunThen()) {
                    checkLines(TransactionRules.results(exchange));
                }
            }
            default -> check(request, exchange.status(), exchange.status() < 400 || exchange.status() == 423
                    ? JsonMapper.shared().createObjectNode()
                    : JsonMapper.shared().readTree(exchange.response.join().body()), exchange.changes);
        }
    }

    private void checkUnknownOutcome() {
        Request request = exchange.request;
        boolean isConditional = (request.options().condition() != Request.Condition.NONE && !request.kind().isLock())
                || (request.kind().isTransfer() && request.keepsExisting());
        boolean isHarmful = request.options().idempotencyKey() == null && (request.kind() == Kind.TRANSACTION
                ? request.lines().stream().anyMatch(line -> line.kind() != Kind.GET)
                : isConditional || request.kind().isUpdate());
        boolean isUnknown = exchange.status() > 500
                && exchange.response.join().body().contains("/problems/outcome-unknown");
        require((exchange.status() == 520) == (isUnknown && isHarmful),
                "exactly the unknown outcomes that must not be repeated get 520", exchange);
    }

    private void checkImport() {
        if (exchange.hasSucceeded() && !exchange.request.keepsExisting()) {
            exchange.backup.forEach((key, value) -> require(
                    value.expiresAt() != null || exchange.changes.stream().anyMatch(each -> each.key().equals(key))
                            || hasHeld(key, value),
                    "a 2xx means that the effect is complete", key + " in " + exchange));
        }
    }

    /** Under a history, a restore leaves an equal value as it is. */
    private boolean hasHeld(String key, Value restored) {
        return exchange.policies.stream().anyMatch(file -> file.of(key).type() == Mode.HISTORY)
                && exchange.valuesOf(key)
                        .anyMatch(held -> held.expiresAt() == null && held.content().equals(restored.content()));
    }

    private void checkBatch() {
        if (!exchange.hasSucceeded()) {
            require(exchange.changes.isEmpty(), "an error with not-applied has changed nothing", exchange);
            return;
        }
        checkLines(exchange.response.join().body().lines().map(JsonMapper.shared()::readTree).toList());
    }

    private void checkLines(List<JsonNode> results) {
        require(results.size() == exchange.request.lines().size(), "each line has a result", exchange);
        for (int i = 0; i < results.size(); i++) {
            Request line = exchange.request.lines().get(i);
            JsonNode result = results.get(i);
            if (line.kind() == Kind.GET) {
                new ReadRules(exchange).checkValue(line.key(), result.path("status").asInt(),
                        result.has("text") ? result.path("text").asString() : null);
            } else {
                check(line, result.path("status").asInt(), result,
                        exchange.changes.stream().filter(each -> each.key().equals(line.key())).toList());
            }
        }
    }

    private void check(Request operation, int status, JsonNode problem, List<Change> changes) {
        if (status == 207) {
            // Exception: a request for a folder is not atomic.
            require(exchange.hasMetFault || changes.stream().anyMatch(Change::isOfFile),
                    "a request that changed no file gets an error", exchange);
        } else if (status / 100 == 2 && isMarked() && retries.mayHaveSucceeded(exchange)) {
            require(changes.isEmpty(), "exactly the recognized retries are marked", exchange);
        } else if (status / 100 == 2) {
            require(isComplete(operation, changes), "a 2xx means that the effect is complete", exchange);
            require(!exchange.states.stream()
                    .allMatch(state -> retries.isOtherFirstValue(operation, state.get(operation.key()))),
                    "another value with a used idempotency key is refused", exchange);
            require(changes.isEmpty() || !leavesKeysOfFolder(operation), "only /dav/ copies or moves a folder",
                    exchange);
            checkReplay(operation, changes);
        } else {
            require(changes.isEmpty() || problem.path("outcome").asString("").equals("unknown"),
                    "an error with not-applied has changed nothing", changes + " by " + exchange);
            require(exchange.hasMetFault || mayRefuse(operation, status, problem),
                    "a client that may write or delete a key can", exchange);
        }
    }

    private boolean leavesKeysOfFolder(Request operation) {
        String folder = operation.key();
        return operation.kind().isTransfer() && !operation.isDav() && folder.endsWith("/")
                && Exchange.inside(exchange.atStart(), folder).keySet().stream().anyMatch(
                        key -> !key.equals(folder) && !exchange.wasAbsent(key) && !lacks("read", key));
    }

    private boolean isMarked() {
        return exchange.response.join().headers().firstValue("Idempotent-Replayed").isPresent();
    }

    /** Exception: a repeated release is recognized without the header. */
    private void checkReplay(Request operation, List<Change> changes) {
        if (operation.equals(exchange.request) && !operation.isDav()) {
            boolean isMarked = isMarked();
            boolean isRetry = retries.wasApplied(operation) || operation.kind() == Kind.RELEASE;
            require(changes.isEmpty() ? isMarked == isRetry || hasExpired(operation) : !isMarked,
                    "exactly the recognized retries are marked", exchange);
        }
    }

    /** After its idempotency key has expired, a retry may find its bytes in a write-once key. */
    private boolean hasExpired(Request operation) {
        return retries.wasApplied(operation) && !retries.isRecognized(operation, exchange.began);
    }

    private boolean isComplete(Request operation, List<Change> changes) {
        String key = operation.key();
        if (retries.wasApplied(operation)) {
            return true;
        }
        return switch (operation.kind()) {
            case COPY, MOVE -> isOfFolder(operation) ? isFolderTransferred(operation) : isFileTransferred(operation);
            case DELETE -> changes.isEmpty()
                    ? wasFolderDeletedByAnother(operation)
                    : !operation.isDav() || changes.getFirst().key().equals(key) || isGone(Request.asFolder(key));
            case UNLOCK -> !changes.isEmpty() || exchange.wasAbsent(key);
            case RELEASE -> true; // see Leases
            case MKCOL -> !operation.isDav() || !changes.isEmpty();
            case PUT, POST -> !changes.isEmpty() || hasBytesAlready(key, operation.body().whole());
            default -> !changes.isEmpty();
        };
    }

    /** Exception: a DELETE that has found its folder has nothing to write if another request then removes all keys. */
    private boolean wasFolderDeletedByAnother(Request delete) {
        String folder = Request.asFolder(delete.key());
        return delete.isDav() && exchange.isInterleaved && exchange.wasAbsent(delete.key())
                && !Exchange.inside(exchange.atStart(), folder).isEmpty() && isGone(folder);
    }

    /** A resumed move may write no marker, and even no file, if a move back takes the marker of its source. */
    private boolean isOfFolder(Request transfer) {
        String from = Request.asFolder(transfer.key());
        String to = Request.asFolder(transfer.destination());
        boolean isOnlyFolder = exchange.valuesOf(Request.asFile(transfer.key())).findAny().isEmpty()
                && !Exchange.inside(exchange.atStart(), from).isEmpty();
        return transfer.isDav() && (isOnlyFolder
                || exchange.changes.stream().anyMatch(each -> each.key().startsWith(to) && each.after() != null));
    }

    /** Exception: the same bytes leave a write-once key unchanged, unless the value would then not be safe. */
    private boolean hasBytesAlready(String key, String content) {
        return policies(key).anyMatch(policy -> policy.type() == Mode.WRITE_ONCE)
                && exchange.valuesOf(key).anyMatch(value -> value.content().equals(content)
                        && !value.origin().hasCacheExpiry() && !value.origin().isLock());
    }

    private boolean isFileTransferred(Request operation) {
        String to = operation.isDav() ? Request.asFile(operation.destination()) : operation.destination();
        return hasArrived(operation.key(), to) && (operation.kind() == Kind.COPY || hasChanged(operation.key()));
    }

    private boolean hasArrived(String from, String to) {
        return hasChanged(to)
                || (to.endsWith("/") && exchange.request.isDav() && exchange.valuesOf(to).findAny().isPresent())
                || exchange.valuesOf(from).anyMatch(value -> hasBytesAlready(to, value.content()));
    }

    private boolean hasChanged(String key) {
        return exchange.changes.stream().anyMatch(each -> each.key().equals(key));
    }

    private boolean isFolderTransferred(Request operation) {
        String from = Request.asFolder(operation.key());
        String to = Request.asFolder(operation.destination());
        boolean hasCopiedAll = Exchange.inside(exchange.atStart(), from).keySet().stream().allMatch(
                key -> key.equals(from) || hasArrived(key, to + key.substring(from.length()))
                        || (exchange.wasAbsent(key) && !hasChanged(key)));
        // Exception: the keys of the destination stay if an unfinished move may have brought them there.
        boolean mayKeep = exchange.isInterleaved || exchange.atStart().values().stream()
                .anyMatch(Value::isUnfinishedMarker);
        boolean hasReplacedAll = mayKeep || Exchange.inside(exchange.atEnd(), to).keySet().stream()
                .allMatch(key -> hasChanged(key) || isArchive(key)
                        || exchange.atStart().containsKey(from + key.substring(to.length())));
        return hasCopiedAll && hasReplacedAll && (operation.kind() == Kind.COPY || isGone(from));
    }

    private boolean isArchive(String key) {
        return policies(key).anyMatch(policy -> policy.type() == Mode.ARCHIVE);
    }

    /** Whether no value that a folder had at the start is still there. */
    private boolean isGone(String folder) {
        NavigableMap<String, Value> now = exchange.atEnd();
        return Exchange.inside(exchange.atStart(), folder).entrySet().stream().noneMatch(
                each -> now.containsKey(each.getKey())
                        && now.get(each.getKey()).version().equals(each.getValue().version()));
    }

    /** Only the causes of a refused put, LOCK or DELETE under /kv/ are modelled. */
    private boolean mayRefuse(Request operation, int status, JsonNode problem) {
        Kind kind = operation.kind();
        if (operation.isDav() || !(kind.isPut() || kind.isLock() || kind == Kind.DELETE || kind == Kind.KEEP)) {
            return true;
        }
        String key = operation.key();
        boolean isWrite = kind != Kind.DELETE;
        return switch (status) {
            case 401, 403 -> lacks(isWrite ? "write" : "delete", key) || (kind.isLock() && lacks("read", key))
                    || (isWrite && isArchive(key));
            case 400 -> problem.path("type").asString().endsWith("bad-ttl") && !kind.isLock()
                    && policies(key).anyMatch(policy -> policy.type() == Mode.HISTORY);
            case 409 -> (isWrite && policies(key).anyMatch(policy -> policy.type() == Mode.WRITE_ONCE))
                    || (kind == Kind.KEEP && exchange.valuesOf(key).anyMatch(value -> value.origin().isLock()));
            case 412 -> exchange.states.stream().anyMatch(state -> !exchange.holds(operation, state.get(key)));
            case 422 -> exchange.valuesOf(key).anyMatch(value -> retries.isOtherFirstValue(operation, value));
            // Exception: a free lock is refused while it is the turn of another waiter.
            case 423 -> exchange.isBesideWaiter || exchange.valuesOf(key)
                    .anyMatch(value -> !value.origin().isLock() || !value.content().equals(operation.body().whole()));
            // Exception: of two concurrent writes under a policy, one may have to be repeated. A value that has lost
            // a chunk can be neither compared with a write-once PUT nor shown as the holder of a lock.
            case 503, 0 -> exchange.isInterleaved || retries.hasLostFirstValue(exchange) || (isWrite
                    && exchange.valuesOf(key).anyMatch(value -> value.origin().isLost())
                    && (kind.isLock() || policies(key).anyMatch(policy -> policy.type() == Mode.WRITE_ONCE)));
            case 507 -> isWrite && LimitRules.exceedsLimit(exchange, operation);
            default -> false;
        };
    }

    private boolean lacks(String permission, String key) {
        return exchange.tokens.stream()
                .anyMatch(file -> !file.allow(exchange.request.options().token(), permission, key));
    }

    private Stream<Policy> policies(String key) {
        return exchange.policies.stream().map(file -> file.of(key));
    }
}
