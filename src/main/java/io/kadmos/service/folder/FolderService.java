package io.kadmos.service.folder;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import org.springframework.stereotype.Component;

import io.kadmos.access.Action;
import io.kadmos.access.Permission;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.register.ListingDetail;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.dht.register.Written;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.CopyService;
import io.kadmos.service.CopyService.Transfer;
import io.kadmos.service.EarlierAttempts;
import io.kadmos.service.KeyValueService;
import io.kadmos.service.api.Content;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.limits.GatewaySettings;
import io.kadmos.service.limits.Reserved;
import io.kadmos.service.policy.PolicyEnforcer;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.value.FolderMarker;

/**
 * Operations on folders, one page of keys at a time. A folder is a key prefix with a final slash. It exists while a key
 * has that prefix, and an empty key with the folder's own name, its marker, keeps an empty folder. Thread-safe; blocks.
 */
@Component
public record FolderService(KeyValueService values, CopyService copies, PolicyEnforcer policies,
        EarlierAttempts attempts, KeyOperations store, GatewaySettings settings) {

    /** Enough to fill a group of writes (protocol.md R37). */
    private static final int CONCURRENT_DELETES = 256;

    /** A key for which an operation failed. */
    public record Failure(Key key, Problem problem) {}

    /** What became of an operation on a folder. */
    public record Result(List<Failure> failures, boolean hasChangedFiles) {}

    /** The metadata of a key, if it exists and the principal may read it. */
    public Optional<Found> find(Requester requester, Key key) {
        if (!requester.principal().allows(Permission.READ, key)) {
            return Optional.empty();
        }
        try (var found = values.open(requester, key, Consistency.LINEARIZABLE)) {
            return found.get().map(value -> Found.of(key, value));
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
            try (Reserved<RangePage> page = values.list(requester, KeyRange.of(folder.text(), "").after(after), 1,
                    ListingDetail.METADATA)) {
                if (!page.get().entries().isEmpty()) {
                    return true;
                }
                after = page.get().next();
            }
        }
        return false;
    }

    /**
     * Creates the marker of a folder.
     *
     * @throws Problem if it exists
     */
    public Written create(Requester requester, Key folder, Optional<String> idempotencyKey) throws IOException {
        return values.put(requester, folder,
                new Content(FolderMarker.TYPE, Body.NOT_ENCODED, 0, InputStream.nullInputStream()),
                WriteOptions.ifUnchanged(Optional.empty()).withIdempotencyKey(idempotencyKey));
    }

    /**
     * Checks that the principal may see and delete every key of a folder.
     *
     * @throws Problem if not
     */
    public static void authorizeDelete(Requester requester, Key folder) {
        requester.principal().require(Action.READ, folder);
        requester.principal().require(Action.DELETE, folder);
    }

    /** Deletes all keys of a folder, and then its marker, which records the success. */
    public Result delete(Requester requester, Key folder, Optional<String> idempotencyKey) {
        authorizeDelete(requester, folder);
        FolderWalk walk = new FolderWalk(values, requester);
        walk.forEach(folder, CONCURRENT_DELETES, entry -> {
            values.delete(requester.inBulk(), entry.key(), WriteOptions.NONE);
            return true;
        });
        walk.then(folder, () -> deleteMarker(requester, folder, idempotencyKey));
        return walk.result();
    }

    /** An absent marker is not deleted, because a disk at its reserve would reject that (protocol.md S1). */
    private void deleteMarker(Requester requester, Key folder, Optional<String> idempotencyKey) throws IOException {
        if (find(requester, folder).isEmpty()) {
            attempts.rememberFolderDelete(requester, folder, idempotencyKey);
        } else {
            values.delete(requester, folder, WriteOptions.NONE.withIdempotencyKey(idempotencyKey));
        }
    }

    /**
     * Copies or moves a folder, with or without its members. Neither folder may contain the other.
     *
     * @param replacedFile has the name of the destination, and is deleted last
     * @throws Problem if the transfer is refused or cannot begin
     */
    public Result transfer(Requester requester, Transfer transfer, boolean withMembers, Optional<Found> replacedFile,
            Optional<String> idempotencyKey) throws IOException {
        return new FolderTransfer(this, requester, transfer, withMembers).run(replacedFile, idempotencyKey);
    }

    /** Returns false if the key has been written or deleted since it was found. */
    public boolean deleteIfUnchanged(Requester requester, Found entry) throws IOException {
        try {
            values.delete(requester, entry.key(), WriteOptions.ifUnchanged(Optional.of(entry.version())));
            return true;
        } catch (Problem problem) {
            if (problem.kind() != Kind.PRECONDITION_FAILED) {
                throw problem;
            }
            return false;
        }
    }
}
