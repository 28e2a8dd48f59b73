package io.kadmos.service;

import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

import io.kadmos.access.Action;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.WriteSearch;
import io.kadmos.dht.register.Written;
import io.kadmos.problem.Outcomes;
import io.kadmos.service.CopyService.Transfer;
import io.kadmos.service.api.Content;
import io.kadmos.service.api.KeyAudit;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.limits.GatewaySettings;
import io.kadmos.service.store.ClientWrite;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.store.LargeValues;
import io.kadmos.service.store.NodeCalls;
import io.kadmos.service.store.OperationIds;
import io.kadmos.service.store.Results;

/**
 * Recognizes the repetition of a request that has succeeded. A single write recognizes its own repetition. A request
 * that first reads, or that writes several keys, must ask here before it does anything else, because the keys may have
 * changed since the success. Its last write carries the {@code Idempotency-Key}, and is the one that is looked up.
 *
 * <p>
 * Each result is empty without an idempotency key, and also without the permission, so that the request continues to
 * its usual refusal. Thread-safe; blocks.
 */
@Component
public final class EarlierAttempts {

    private final KeyOperations store;
    private final Node node;
    private final NodeCalls calls;
    private final RepeatedWrites repetitions;
    private final Results results;

    EarlierAttempts(KeyOperations store, Node node, NodeCalls calls, LargeValues large, GatewaySettings settings) {
        this.store = store;
        this.node = node;
        this.calls = calls;
        this.repetitions = new RepeatedWrites(store, large);
        this.results = new Results(settings.maxValueBytes());
    }

    /**
     * The success of a PUT, whose body is then read to its end.
     *
     * @throws io.kadmos.problem.Problem if the earlier attempt had another body
     */
    public Optional<Written> ofPut(Requester requester, Key key, Optional<String> idempotencyKey, Content sent)
            throws IOException {
        ClientWrite write = write(requester, key, ClientWrite.Kind.PUT, idempotencyKey);
        Optional<Written> earlier = find(Action.PUT, write);
        if (earlier.isPresent()) {
            report(Action.PUT, write, repetitions.requireSameValue(requester, key, earlier.get(), sent.length(),
                    RepeatedWrites.checksummed(sent.bytes())));
        }
        return earlier;
    }

    /** The success of a request that ends by storing this key: a MKCOL, or the COPY of a file. */
    public Optional<Written> ofPut(Requester requester, Key key, Optional<String> idempotencyKey) {
        return ofLastWrite(Action.PUT, write(requester, key, ClientWrite.Kind.PUT, idempotencyKey));
    }

    /**
     * The success of a request that ends by deleting this key. The lookup of an outcome stores the key's value again,
     * which a full disk refuses, so a read first shows whether there is one.
     */
    public Optional<Written> ofDelete(Requester requester, Key key, Optional<String> idempotencyKey) {
        return idempotencyKey
                .filter(given -> requester.principal().allows(Action.DELETE, key) && wasDeleted(requester, key, given))
                .flatMap(_ -> ofLastWrite(Action.DELETE, deleteOf(requester, key, idempotencyKey)));
    }

    private boolean wasDeleted(Requester requester, Key key, String idempotencyKey) {
        OpId op = OperationIds.hash(idempotencyKey, ClientWrite.Kind.DELETE.name(), key);
        return switch (calls.await(calls.admitted(() -> node.searchWrite(key, op, calls.of(requester))))) {
            case WriteSearch.Found() -> true;
            case WriteSearch.Absent() -> false;
            case WriteSearch.Failed(var reason) -> throw Outcomes.notApplied(reason);
        };
    }

    /** The success of the DELETE of a folder. */
    public Optional<Written> ofFolderDelete(Requester requester, Key folder, Optional<String> idempotencyKey) {
        return ofDelete(requester, folder, idempotencyKey)
                .or(() -> requester.principal().allows(Action.DELETE, folder)
                        ? success(store.idempotency().earlierUnchanged(deleteOf(requester, folder, idempotencyKey)))
                        : Optional.empty());
    }

    /** Records the success of the DELETE of a folder that has left its absent marker alone. */
    public void rememberFolderDelete(Requester requester, Key folder, Optional<String> idempotencyKey) {
        store.idempotency().rememberUnchanged(deleteOf(requester, folder, idempotencyKey));
    }

    private static ClientWrite deleteOf(Requester requester, Key key, Optional<String> idempotencyKey) {
        return write(requester, key, ClientWrite.Kind.DELETE, idempotencyKey);
    }

    /** The success of a COPY or MOVE of a folder. */
    public Optional<Written> ofTransfer(Requester requester, Transfer folders, Optional<String> idempotencyKey) {
        return folders.isAllowed(requester.principal())
                ? success(store.idempotency().anyEarlierOutcome(lastWriteOf(requester, folders, idempotencyKey)))
                : Optional.empty();
    }

    /** Records the success of a transfer that has to leave the marker of its destination as it is. */
    public void rememberTransfer(Requester requester, Transfer folders, Optional<String> idempotencyKey) {
        store.idempotency().rememberUnchanged(lastWriteOf(requester, folders, idempotencyKey));
    }

    /**
     * The idempotency key of the write that clears the destination's marker. Like an operation ID, it never changes.
     */
    public static Optional<String> keyOfLastMarker(Transfer folders, Optional<String> idempotencyKey) {
        return idempotencyKey
                .map(given -> given + (folders.isMove() ? " MOVE " : " COPY ") + folders.source().id().hex());
    }

    private static ClientWrite lastWriteOf(Requester requester, Transfer folders, Optional<String> idempotencyKey) {
        return write(requester, folders.destination(), ClientWrite.Kind.MARKER,
                keyOfLastMarker(folders, idempotencyKey));
    }

    private Optional<Written> ofLastWrite(Action action, ClientWrite write) {
        Optional<Written> earlier = find(action, write);
        earlier.ifPresent(written -> report(action, write, written));
        return earlier;
    }

    private Optional<Written> find(Action action, ClientWrite write) {
        return write.requester().principal().allows(action, write.key())
                ? success(store.idempotency().earlierOutcome(write))
                : Optional.empty();
    }

    private static void report(Action action, ClientWrite write, Written written) {
        write.requester().audit().ended(write.requester().principal(), action.name(), write.key(),
                new KeyAudit.Changed(written.applied()));
    }

    private Optional<Written> success(@Nullable WriteOutcome earlier) {
        return Optional.ofNullable(earlier).map(outcome -> results.written(outcome, true));
    }

    private static ClientWrite write(Requester requester, Key key, ClientWrite.Kind kind,
            Optional<String> idempotencyKey) {
        return new ClientWrite(requester, key, kind, WriteOptions.NONE.withIdempotencyKey(idempotencyKey),
                new ClientWrite.Delete());
    }
}
