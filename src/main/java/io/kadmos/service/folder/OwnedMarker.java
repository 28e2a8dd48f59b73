package io.kadmos.service.folder;

import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

import io.kadmos.access.Action;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.problem.Problem;
import io.kadmos.service.KeyValueService;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.value.FolderMarker;

/** The marker of one end of a transfer. Each write requires that nobody else has written it. Not thread-safe. */
final class OwnedMarker {

    private final KeyValueService values;
    private final Requester requester;
    private final Action action;
    private final Key folder;
    private final Optional<Found> original;
    private final @Nullable Key movedFrom;
    private Optional<Version> version;

    /** The action is what the client is doing to the folder's keys. */
    OwnedMarker(FolderService folders, Requester requester, Action action, Key folder, @Nullable Key movedFrom) {
        this.values = folders.values();
        this.requester = requester;
        this.action = action;
        this.folder = folder;
        this.movedFrom = movedFrom;
        this.original = folders.find(requester, folder);
        this.version = original.map(Found::version);
    }

    /** The key as the transfer found it. */
    Optional<Found> original() {
        return original;
    }

    /** The state in which the transfer found the marker. */
    Optional<FolderMarker> state() {
        return original.flatMap(UnfinishedTransfers::stateOf);
    }

    /** The version that the marker has unless another request has changed it. */
    Optional<Version> version() {
        return version;
    }

    /**
     * Returns the new version.
     *
     * @throws Problem if another request has changed the marker
     */
    Version write(String type) throws IOException {
        Version written = change(type, Optional.empty());
        version = Optional.of(written);
        return written;
    }

    /** Like {@link #write}, for the write that records the success of a transfer. */
    void writeLast(String type, Optional<String> idempotencyKey) throws IOException {
        version = Optional.of(change(type, idempotencyKey));
    }

    /** Deletes the marker. Returns false if another request has written it. */
    boolean delete() throws IOException {
        try {
            if (version.isPresent()) {
                var _ = change(null, Optional.empty());
            }
            return true;
        } catch (Problem problem) {
            if (problem.kind() != Problem.Kind.PRECONDITION_FAILED) {
                throw problem;
            }
            return !problem.headers().containsKey("ETag"); // it is gone already
        }
    }

    /** Undoes the writes of this transfer. */
    void restore() throws IOException {
        if (original.isEmpty()) {
            var _ = delete();
        } else if (!version.equals(original.map(Found::version))) {
            var _ = write(Marks.parse(original.get().contentType()).asPlain().stored());
        }
    }

    private Version change(@Nullable String type, Optional<String> idempotencyKey) throws IOException {
        WriteOptions options = WriteOptions.ifUnchanged(version).withMovedFrom(movedFrom);
        return values.mark(requester, action, folder, type, options.withIdempotencyKey(idempotencyKey)).applied()
                .version();
    }
}
