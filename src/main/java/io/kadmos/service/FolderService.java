package io.kadmos.service;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.springframework.stereotype.Component;

import io.kadmos.access.Action;
import io.kadmos.access.Permission;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.dht.register.Written;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.CopyService.Transfer;
import io.kadmos.service.api.Content;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.limits.GatewaySettings;
import io.kadmos.service.limits.Reserved;
import io.kadmos.service.policy.PolicyEnforcer;
import io.kadmos.service.store.RetryPolicy;
import io.kadmos.service.value.KeyNames;
import io.kadmos.service.value.Representation;

/**
 * Operations on folders, one page of keys at a time. A folder is a key prefix with a final slash. It exists while a key
 * has that prefix, and an empty key with the folder's own name, its marker, keeps an empty folder. Thread-safe; blocks.
 *
 * <p>
 * RFC 4918 replaces a destination by deleting it first. Two crossing moves would then lose both folders, and the retry
 * of an interrupted move would delete the half that has arrived. This class therefore deletes last, and only keys that
 * are older than the destination's marker. The marker names the source until the end, so a retry uses the same age.
 */
@Component
public record FolderService(KeyValueService values, CopyService copies, PolicyEnforcer policies,
        GatewaySettings settings) {

    /** An operation stops after this many failures. */
    private static final int MAX_FAILURES = 100;
    private static final int PAGE = 500;
    private static final int CONCURRENT_DELETES = 64;
    private static final int CONCURRENT_COPIES = 4;
    private static final String TYPE = "httpd/unix-directory";
    private static final RetryPolicy RETRIES = new RetryPolicy(Duration.ofSeconds(10));

    /** A key for which an operation failed. */
    public record Failure(Key key, Problem problem) {}

    private interface Step {

        void run(Found entry) throws IOException;
    }

    /** The metadata of a key, if it exists and the principal may read it. */
    public Optional<Found> find(Requester requester, Key key) {
        if (!requester.principal().allows(Permission.READ, key)) {
            return Optional.empty();
        }
        try (var found = values.open(requester, key, Consistency.LINEARIZABLE)) {
            return found.get().map(value -> {
                Representation content = Representation.of(value.body());
                return new Found(key, value.version(), content.storedType(), content.length(), value.expiresAt());
            });
        }
    }

    /** Whether the principal can see a folder. The folders above its own prefixes always exist. */
    public boolean exists(Requester requester, Key folder) {
        return requester.principal().allowsOnlyInside(Permission.WRITE, folder) || find(requester, folder).isPresent()
                || hasMembers(requester, folder);
    }

    /** Whether a folder has a key that the principal may read, other than its marker. */
    public boolean hasMembers(Requester requester, Key folder) {
        for (String after = folder.text(); after != null;) {
            try (Reserved<RangePage> page = values.list(requester, KeyRange.of(folder.text(), "").after(after), 1)) {
                if (!page.get().entries().isEmpty()) {
                    return true;
                }
                after = page.get().next();
            }
        }
        return false;
    }

    /** Creates the marker of a folder. @throws Problem if it exists */
    public Written create(Requester requester, Key folder) throws IOException {
        return mark(requester, folder, TYPE, Optional.empty());
    }

    private Written mark(Requester requester, Key folder, String type, Optional<Version> present) throws IOException {
        return values.put(requester, folder, new Content(type, Body.NOT_ENCODED, 0, InputStream.nullInputStream()),
                ifUnchanged(present));
    }

    /** Checks that the principal may see and delete every key of a folder. @throws Problem if not */
    public static void authorizeDelete(Requester requester, Key folder) {
        requester.principal().require(Action.READ, folder);
        requester.principal().require(Action.DELETE, folder);
    }

    /** Deletes all keys of a folder, and then its marker. */
    public List<Failure> delete(Requester requester, Key folder) throws IOException {
        authorizeDelete(requester, folder);
        List<Failure> failures = forEach(requester, folder, CONCURRENT_DELETES,
                entry -> values.delete(requester, entry.key(), WriteOptions.NONE));
        if (failures.isEmpty()) {
            values.delete(requester, folder, WriteOptions.NONE);
        }
        return failures;
    }

    /** Copies or moves a folder, with or without its members. Neither folder may contain the other. */
    public List<Failure> transfer(Requester requester, Transfer transfer, boolean withMembers) throws IOException {
        Key source = transfer.source();
        Key destination = transfer.destination();
        transfer.authorize(requester.principal());
        requester.principal().require(Action.READ, destination);
        // In this order, because an earlier attempt removes its source first and clears the marker afterwards.
        Optional<Found> marker = find(requester, destination);
        if (!exists(requester, source)) {
            throw Outcomes.notFound(Consistency.LINEARIZABLE);
        }
        Optional<Found> ofSource = find(requester, source);
        if (ofSource.filter(each -> each.bytes() > 0).isPresent()) {
            throw new Problem(Kind.FOLDER_CONFLICT, "the key with the folder's own name has a value; move or delete"
                    + " that key under /kv/ first");
        }
        boolean replaces = hasMembers(requester, destination);
        if (replaces) {
            authorizeDelete(requester, destination);
        }
        String origin = TYPE + ";from=" + source.id().hex();
        String pending = origin + (transfer.isMove() ? "-move" : "-copy");
        Version start = resumesMove(transfer, marker, origin)
                ? marker.orElseThrow().version()
                : mark(requester, destination, pending, marker.map(Found::version)).applied().version();
        List<Failure> failures = !withMembers
                ? List.of()
                : forEach(requester, source, CONCURRENT_COPIES, entry -> copies.transfer(requester, new Transfer(
                        entry.key(), renamed(entry, source, destination), transfer.isMove(), true), WriteOptions.NONE));
        if (failures.isEmpty() && replaces) {
            failures = forEach(requester, destination, CONCURRENT_DELETES, entry -> {
                // A write-once key that already had the bytes of its source keeps its old version.
                if (entry.version().compareTo(start) < 0
                        && !(withMembers && find(requester, renamed(entry, destination, source)).isPresent())) {
                    policies.requireReplaceable(entry.key());
                    deleteIfUnchanged(requester, entry);
                }
            });
        }
        if (failures.isEmpty() && (!transfer.isMove() || ofSource.isEmpty()
                || deleteIfUnchanged(requester, ofSource.get()))) {
            mark(requester, destination, TYPE, Optional.of(start));
        }
        return failures;
    }

    /** A copy would take the keys that have already moved for old ones, and delete their only copy. */
    private static boolean resumesMove(Transfer transfer, Optional<Found> marker, String origin) {
        boolean isInterrupted = marker.filter(each -> each.contentType().startsWith(origin + "-move")).isPresent();
        if (isInterrupted && !transfer.isMove()) {
            throw new Problem(Kind.FOLDER_CONFLICT, "a MOVE between these folders is incomplete; repeat it first");
        }
        return isInterrupted;
    }

    /** Returns false if the key has been written or deleted since it was found. */
    public boolean deleteIfUnchanged(Requester requester, Found entry) throws IOException {
        try {
            values.delete(requester, entry.key(), ifUnchanged(Optional.of(entry.version())));
            return true;
        } catch (Problem problem) {
            if (problem.kind() != Kind.PRECONDITION_FAILED) {
                throw problem;
            }
            return false;
        }
    }

    private Key renamed(Found entry, Key from, Key to) {
        return new KeyNames(settings.maxKeyBytes()).of(to.text() + entry.name().substring(from.text().length()));
    }

    private static WriteOptions ifUnchanged(Optional<Version> version) {
        return WriteOptions.NONE.with(Conditions.NONE.andUnchanged(version));
    }

    /** Runs a step for each key of a folder except its marker. If it stops early, the folder is among the failures. */
    private List<Failure> forEach(Requester requester, Key folder, int concurrency, Step step) {
        List<Failure> failures = new ArrayList<>();
        for (String after = folder.text(); after != null;) {
            KeyRange rest = KeyRange.of(folder.text(), "").after(after);
            try (Reserved<RangePage> page = retried(() -> values.list(requester, rest, PAGE))) {
                page.get().entries().stream().takeWhile(_ -> failures.size() < MAX_FAILURES)
                        .gather(Gatherers.mapConcurrent(concurrency, entry -> attempt(step, (Found) entry)))
                        .forEach(failure -> failure.ifPresent(failures::add));
                after = page.get().next();
                if (failures.size() >= MAX_FAILURES) {
                    throw new Problem(Kind.NOT_APPLIED, "the request stopped after " + MAX_FAILURES + " failed keys");
                }
            } catch (Problem problem) {
                failures.add(new Failure(folder, problem));
                break;
            }
        }
        return failures;
    }

    private static Optional<Failure> attempt(Step step, Found entry) {
        try {
            return retried(() -> {
                try {
                    step.run(entry);
                    return Optional.empty();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (Problem problem) { // a key that has gone since the listing needs no work
            return problem.kind() == Kind.NOT_FOUND ? Optional.empty() : Optional.of(new Failure(entry.key(), problem));
        }
    }

    private static <T> T retried(Supplier<T> operation) {
        try {
            return RETRIES.retry(operation);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Outcomes.notApplied(NotApplied.Reason.CLOSED);
        }
    }
}
