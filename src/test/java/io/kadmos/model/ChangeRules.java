package io.kadmos.model;

import static io.kadmos.model.Violation.require;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

import io.kadmos.dht.record.Marks;
import io.kadmos.model.Exchange.Change;
import io.kadmos.model.PolicyFile.Mode;
import io.kadmos.model.PolicyFile.Policy;
import io.kadmos.model.Request.Kind;
import io.kadmos.model.Value.Origin;

/**
 * Says whether a request may make a change. While a file changes, a request may obey any version that was in force
 * since it began.
 */
record ChangeRules(Exchange exchange, Change change) {

    /** An expiry is computed a little earlier or later than the write is applied. */
    private static final Duration TOLERANCE = Duration.ofSeconds(30);

    /**
     * Returns the origin of the new value.
     *
     * @throws Violation if no operation of the request allows the change
     */
    Origin check() {
        List<Request> naming = exchange.request.operations().stream().filter(this::names).toList();
        require(!naming.isEmpty(), "a request changes only the keys that it names", this);
        return any(naming.stream(),
                operation -> any(exchange.policies.stream(), file -> requireMarks(check(operation, file))));
    }

    private Origin requireMarks(Origin origin) {
        require(change.after() == null || (origin.isCached() == change.after().type().endsWith(";kadmos-cache=1")
                && origin.isLock() == change.after().type().endsWith(";kadmos-lock=1")),
                "only locks and cache entries have their marks", this);
        return origin;
    }

    private static <T> Origin any(Stream<T> candidates, Function<T, Origin> check) {
        Violation first = null;
        for (T candidate : candidates.toList()) {
            try {
                return check.apply(candidate);
            } catch (Violation violation) {
                first = first == null ? violation : first;
            }
        }
        throw first;
    }

    private boolean names(Request operation) {
        return operation.kind() == Kind.IMPORT
                ? exchange.backup.containsKey(change.key())
                : Stream.of(operation.key(), operation.destination()).filter(Objects::nonNull)
                        .anyMatch(name -> isNamed(operation, name));
    }

    private boolean isNamed(Request operation, String name) {
        if (!operation.isDav() || operation.kind().isPut()) {
            return change.key().equals(name);
        }
        return change.key().equals(Request.asFile(name)) || change.key().startsWith(Request.asFolder(name));
    }

    private Origin check(Request operation, PolicyFile file) {
        if (operation.kind() == Kind.IMPORT) {
            return imported(operation);
        }
        boolean isUndone = operation.kind().isTransfer()
                && change.key().equals(Request.asFolder(operation.destination()))
                && change.before() != null && change.before().isUnfinishedMarker();
        boolean deletes = isSourceMarker(operation) || (change.after() == null && operation.kind() != Kind.UNLOCK
                && operation.kind() != Kind.RELEASE);
        requirePermission(deletes && !isUndone ? "delete" : "write");
        Policy policy = file.of(change.key());
        if (change.after() != null && operation.kind() != Kind.RENEW) { // exception: no policy ends a lease
            checkProtection(operation, policy);
        }
        if (operation.kind().isTransfer()) {
            return transferred(operation, file);
        }
        require(exchange.holds(operation, change.before()), "a write obeys its condition", this);
        return switch (operation.kind()) {
            case PUT, POST -> stored(operation.body().whole(), sent(operation), operation.options().ttl(), policy);
            case MKCOL -> change.before() == null
                    ? stored("", Label.FOLDER, null, policy)
                    : refuse("MKCOL replaces nothing");
            case ADD, APPEND, TOUCH, PATCH -> updated(operation, policy);
            case KEEP -> replaced(operation, policy);
            case LOCK, LEASE, WAIT -> locked(operation);
            case RENEW -> updated(operation, policy);
            case RELEASE -> change.after() == null ? null : refuse("a release stores nothing");
            case UNLOCK -> unlocked(operation);
            case DELETE -> change.after() == null ? null : refuse("a delete stores nothing");
            default -> refuse("a read changes nothing");
        };
    }

    /** A request with several threads may have passed its checks just before the file changed. */
    private void requirePermission(String permission) {
        Request request = exchange.request;
        boolean hasThreads = request.kind() == Kind.BATCH || request.kind() == Kind.IMPORT || request.isDav();
        require((hasThreads ? exchange.tokens : List.of(change.tokens())).stream()
                .anyMatch(file -> file.allow(request.options().token(), permission, change.key())),
                "a write needs its permission until it is committed", this);
    }

    private void checkProtection(Request operation, Policy policy) {
        require(policy.type() != Mode.ARCHIVE, "clients cannot write to a history", this);
        boolean keepsBytes = change.before() == null || change.before().content().equals(change.after().content());
        require(policy.type() != Mode.WRITE_ONCE || (keepsBytes && !operation.kind().isLock()
                && operation.options().ttl() == null), "a write-once key keeps its value", this);
    }

    /** Exception: a restore obeys no policy. */
    private Origin imported(Request operation) {
        requirePermission("admin");
        Value saved = exchange.backup.get(change.key());
        require(change.after() != null && change.after().content().equals(saved.content())
                && change.after().type().equals(Marks.parse(saved.type()).withoutLease().stored())
                && !(operation.keepsExisting() && change.before() != null),
                "an import stores the value of the backup", this);
        requireLabel(saved.label());
        requireExpiry(saved.expiresAt());
        Origin origin = saved.origin();
        return new Origin(origin.isLock(), origin.isCached(), origin.hasCacheExpiry(), false);
    }

    private Origin stored(String content, Label label, Duration ttl, Policy policy) {
        requireContent(content);
        require(policy.type() != Mode.WRITE_ONCE || change.before() == null || change.key().endsWith("/")
                || change.before().origin().hasCacheExpiry(), "the same bytes leave a write-once key unchanged", this);
        requireLabel(policy.type() == Mode.WRITE_ONCE && change.before() != null ? change.before().label() : label);
        return withNewExpiry(ttl, policy);
    }

    private Origin withNewExpiry(Duration ttl, Policy policy) {
        require(ttl == null || policy.type() != Mode.HISTORY, "a value with a history does not expire", this);
        requireExpiry(after(ttl == null ? policy.defaultTtl() : ttl));
        return new Origin(false, policy.type() == Mode.CACHE, policy.type() == Mode.CACHE && ttl == null,
                change.after().origin().isLost());
    }

    private Origin updated(Request operation, Policy policy) {
        if (operation.kind() != Kind.KEEP) {
            requirePermission("read");
        }
        Value before = change.before();
        String present = before == null ? "" : before.content();
        requireContent(switch (operation.kind()) {
            case ADD -> present.isEmpty() ? "1" : increment(present);
            case APPEND -> present + operation.body().whole();
            case PATCH, KEEP -> before == null ? null : operation.body().whole();
            default -> before == null ? null : present;
        });
        if (before == null || operation.kind() == Kind.KEEP) {
            requireLabel(operation.kind() == Kind.ADD ? Label.TEXT : sent(operation));
        } else {
            requireLabel(before.label());
        }
        Duration ttl = operation.options().ttl();
        if (before == null) {
            return withNewExpiry(ttl, policy);
        }
        Origin was = before.origin();
        boolean isCache = policy.type() == Mode.CACHE;
        if (ttl != null) {
            require(policy.type() != Mode.HISTORY || was.isLock(), "a value with a history does not expire", this);
            requireExpiry(after(ttl));
        } else {
            requireExpiry(was.hasCacheExpiry() && !isCache ? after(policy.defaultTtl()) : before.expiresAt());
        }
        return new Origin(was.isLock(), was.isCached() && isCache, was.hasCacheExpiry() && isCache && ttl == null,
                was.isLost());
    }

    private Origin replaced(Request operation, Policy policy) {
        require(!change.before().origin().isLock(), "the expiry of a lock passes to no value", this);
        Origin like = updated(operation, policy);
        return new Origin(false, like.isCached(), like.hasCacheExpiry(), change.after().origin().isLost());
    }

    private static String increment(String number) {
        return number.strip().matches("[0-9]{1,18}") ? Long.toString(Long.parseLong(number.strip()) + 1) : null;
    }

    private Origin locked(Request operation) {
        requirePermission("read");
        Value before = change.before();
        requireContent(operation.body().whole());
        requireLabel(sent(operation));
        require(before == null || (before.origin().isLock() && before.content().equals(change.after().content())),
                "a lock has one holder", this);
        Duration ttl = operation.options().ttl();
        requireExpiry(ttl == null && before != null ? before.expiresAt() : after(ttl));
        return new Origin(true, false, false, false);
    }

    private Origin unlocked(Request operation) {
        Value before = change.before();
        boolean isForced = operation.body() == null;
        require(change.after() == null
                && (isForced || (before != null && before.content().equals(operation.body().whole()))),
                "only its holder releases a lock", this);
        if (isForced || !before.origin().isLock()) {
            requirePermission("delete");
        }
        return null;
    }

    private Origin transferred(Request operation, PolicyFile file) {
        String key = change.key();
        if (isSourceMarker(operation)) {
            require(Stream.of(change.before(), change.after())
                    .allMatch(each -> each == null || each.content().isEmpty()),
                    "a marker replaces no value", this);
            return change.after() == null ? null : marker(file);
        }
        if (isNamed(operation, operation.key())) {
            String copy = counterpart(operation, operation.key(), operation.destination());
            boolean hasArrived = change.before() != null && Stream
                    .concat(exchange.changes.stream().filter(each -> each.key().equals(copy)).map(Change::after),
                            key.endsWith("/") && operation.isDav() ? exchange.valuesOf(copy) : Stream.of())
                    .anyMatch(each -> each != null && each.content().equals(change.before().content()));
            require(operation.kind() == Kind.MOVE && change.after() == null && hasArrived,
                    "a move deletes only what it has copied", this);
            return null;
        }
        boolean isOwn = exchange.changes.stream().anyMatch(each -> each.key().equals(key));
        require(!operation.keepsExisting() || change.before() == null || isOwn, "Overwrite: F replaces nothing", this);
        if (operation.isDav() && key.equals(Request.asFolder(operation.destination())) && change.after() != null) {
            requireContent("");
            require(change.before() == null || change.before().content().isEmpty(), "a marker replaces no value", this);
            return marker(file);
        }
        if (change.after() == null) {
            checkReplaced(operation, file.of(key), isOwn);
            return null;
        }
        String source = counterpart(operation, operation.destination(), operation.key());
        List<Value> read = exchange.valuesOf(source).filter(each -> each.content().equals(change.after().content()))
                .toList();
        require(!read.isEmpty() && exchange.tokens.stream()
                .anyMatch(each -> each.allow(operation.options().token(), "read", source)),
                "a copy has the bytes of a source that its token may read", this);
        return any(read.stream(), value -> any(exchange.policies.stream(),
                ofSource -> copied(operation, value, ofSource.of(source), file.of(key))));
    }

    private boolean isSourceMarker(Request operation) {
        return operation.isDav() && operation.kind() == Kind.MOVE
                && change.key().equals(Request.asFolder(operation.key()));
    }

    /** Exception: the marker of an unfinished transfer neither expires nor is evicted. */
    private Origin marker(PolicyFile file) {
        return withNewExpiry(null, (change.after().isUnfinishedMarker() ? PolicyFile.NONE : file).of(change.key()));
    }

    private void checkReplaced(Request operation, Policy policy, boolean isOwn) {
        require(operation.isDav() && (policy.type() != Mode.WRITE_ONCE || isOwn),
                "a copy or move deletes no write-once key", this);
        boolean isOld = exchange.changes.stream().limit(1).allMatch(first -> change.before() == null
                || change.before().version().compareTo(first.version()) < 0);
        require(isOwn || isOld, "a copy or move deletes no key that was written meanwhile", this);
    }

    private Origin copied(Request operation, Value source, Policy from, Policy to) {
        require(exchange.holds(operation, source), "a write obeys its condition", this);
        // Exception: a copy from a cache, a history or a prefix with a default TTL does not keep any expiry.
        boolean keepsExpiry = source.expiresAt() != null && !source.origin().hasCacheExpiry()
                && from.defaultTtl() == null && from.type() != Mode.ARCHIVE;
        Duration left = keepsExpiry ? Duration.between(change.time(), source.expiresAt()) : null;
        // Exception: the marker of an unfinished transfer loses its state in a copy, and in the move that completes it.
        boolean losesState = operation.isDav() && source.isUnfinishedMarker()
                && (operation.kind() == Kind.COPY || !change.after().isUnfinishedMarker());
        return stored(source.content(), losesState ? Label.FOLDER : source.label(),
                Optional.ofNullable(operation.options().ttl()).orElse(left), to);
    }

    /** The key at the other end of a transfer that corresponds to the changed key. */
    private String counterpart(Request operation, String from, String to) {
        if (!operation.isDav()) {
            return to;
        }
        return Request.asFile(to) + change.key().substring(Request.asFile(from).length());
    }

    private Instant after(Duration ttl) {
        return ttl == null ? null : change.time().plus(ttl);
    }

    private void requireContent(String expected) {
        require(change.after() != null && change.after().content().equals(expected),
                "a write stores the bytes that were asked for", this);
    }

    private static Label sent(Request operation) {
        return operation.body().label().withoutMarks();
    }

    private void requireLabel(Label expected) {
        require(change.after().label().equals(expected), "a value has the content type and encoding of its writer",
                this + ", expected " + expected);
    }

    private void requireExpiry(Instant expected) {
        Instant actual = change.after().expiresAt();
        require((expected == null || actual == null)
                ? Objects.equals(expected, actual)
                : Duration.between(expected, actual).abs().compareTo(TOLERANCE) < 0,
                "a value expires only as its writer or the present policy asks", this + ", expected " + expected);
    }

    private Origin refuse(String rule) {
        throw new Violation(rule, toString());
    }

    @Override
    public String toString() {
        return change + " by " + exchange.request;
    }
}
