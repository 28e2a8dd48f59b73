package io.kadmos.service.folder;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.access.Action;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.format.KeyNames;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.CopyService;
import io.kadmos.service.CopyService.Transfer;
import io.kadmos.service.EarlierAttempts;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.folder.FolderService.Result;
import io.kadmos.service.policy.Policy;
import io.kadmos.service.value.FolderMarker;
import io.kadmos.service.value.FolderMarker.Role;

/**
 * One COPY or MOVE of a folder. Not thread-safe; blocks.
 *
 * <p>
 * RFC 4918 replaces a destination by deleting it first. Two crossing moves would then lose both folders, and the retry
 * of an interrupted move would delete the half that has arrived. A transfer therefore deletes last, and only keys that
 * are proved to be older than its first attempt. Until its end, a {@link FolderMarker} on the destination,
 * and for a move also on the source, names the other folder. Every write of a marker is conditional, so one transfer
 * at a time owns a folder. While a move is unfinished, its files are under two names: a transfer between these two
 * merges them, and no other may replace them.
 */
final class FolderTransfer {

    private static final int CONCURRENT_COPIES = 4;
    private static final int CONCURRENT_DELETES = 64;

    private final FolderService folders;
    private final Requester requester;
    private final Transfer transfer;
    private final boolean withMembers;
    private final Key source;
    private final Key destination;
    private final FolderWalk walk;
    private final UnfinishedTransfers unfinished;
    private final OwnedMarker ofDestination;
    private final OwnedMarker ofSource;
    private volatile boolean hasSubfolderMarkers;

    private enum Mode {
        /** The destination has no keys. */
        CREATE,
        /** The keys of the destination are replaced. */
        REPLACE,
        /** An unfinished move continues. It replaces the keys that its marker proves to be old. */
        CONTINUE,
        /** An unfinished transfer is undone. The destination has the rest of the files, so nothing is replaced. */
        REVERSE
    }

    /**
     * Reads both markers.
     *
     * @throws Problem if the transfer is not allowed, or has no source
     */
    FolderTransfer(FolderService folders, Requester requester, Transfer transfer, boolean withMembers) {
        this.folders = folders;
        this.requester = requester;
        this.transfer = transfer;
        this.withMembers = withMembers;
        this.source = transfer.source();
        this.destination = transfer.destination();
        this.walk = new FolderWalk(folders.values(), requester);
        this.unfinished = new UnfinishedTransfers(folders, requester, walk, transfer);
        transfer.authorize(requester.principal());
        requester.principal().require(Action.READ, destination);
        // In this order, because an earlier attempt removes its source first and clears the marker afterwards.
        this.ofDestination = new OwnedMarker(folders, requester, Action.PUT, destination, transfer.movedFrom());
        if (!folders.exists(requester, source)) {
            throw Outcomes.notFound(Consistency.LINEARIZABLE);
        }
        this.ofSource = new OwnedMarker(folders, requester, Action.DELETE, source, null);
    }

    Result run(Optional<Found> replacedFile, Optional<String> idempotencyKey) throws IOException {
        Mode mode = plan();
        Version since = takeDestination(mode);
        walk.then(source, this::takeSource);
        if (withMembers) {
            walk.forEach(source, CONCURRENT_COPIES, entry -> transferFile(entry, mode));
        }
        if (hasSubfolderMarkers) { // last, so that a transfer that fails for every file has changed nothing
            walk.forEach(source, CONCURRENT_COPIES, entry -> FolderWalk.isMarker(entry) && transferMarker(entry, mode));
        }
        if (since != null) {
            walk.then(destination, () -> deleteOlderThan(since));
        }
        if (walk.hasFailedWithoutChange() && !isResumed()) {
            walk.always(destination, this::restoreMarkers);
        }
        walk.then(destination, () -> finish(mode, idempotencyKey));
        replacedFile.ifPresent(file -> walk.then(file.key(), () -> folders.deleteIfUnchanged(requester, file)));
        return walk.result();
    }

    private boolean isResumed() {
        return ofDestination.state().filter(state -> state.is(Role.MOVE_DESTINATION, source)).isPresent();
    }

    /**
     * Changes nothing.
     *
     * @throws Problem if the transfer is refused
     */
    private Mode plan() {
        Optional<Found> marker = ofDestination.original();
        boolean hasMembers = folders.hasMembers(requester, destination);
        if (!transfer.overwrites() && (hasMembers || marker.isPresent())) {
            throw CopyService.destinationExists();
        }
        if (Stream.of(marker, ofSource.original()).flatMap(Optional::stream).anyMatch(each -> each.bytes() > 0)) {
            throw new Problem(Kind.FOLDER_CONFLICT, "the key with the folder's own name has a value; move or delete"
                    + " that key under /kv/ first");
        }
        if (!isResumed() && ofDestination.state().filter(state -> state.role() == Role.MOVE_DESTINATION).isPresent()) {
            throw conflictWith(destination.text());
        }
        if (!hasMembers && !isResumed()) {
            return Mode.CREATE;
        }
        if (hasMembers) {
            FolderService.authorizeDelete(requester, destination);
        }
        boolean isReversed = unfinished.isReversed();
        if (!isReversed && !unfinished.isContinued()) {
            unfinished.overlappingMove().ifPresent(other -> {
                throw conflictWith(other);
            });
            return Mode.REPLACE;
        }
        if (!transfer.isMove()) {
            throw new Problem(Kind.FOLDER_CONFLICT,
                    "an earlier COPY or MOVE between these folders is incomplete, so this COPY could replace some of"
                            + " its files; complete that request by sending it again");
        }
        return isReversed ? Mode.REVERSE : Mode.CONTINUE;
    }

    private static Problem conflictWith(String folder) {
        return new Problem(Kind.FOLDER_CONFLICT, "a MOVE from or to " + folder + " is running or incomplete, and this"
                + " request could replace some of its files; repeat that MOVE, move its destination back, or delete the"
                + " key " + folder + " under /kv/ to keep the files where they are");
    }

    /** Returns the version below which the destination's keys are to be deleted, or null. */
    private @Nullable Version takeDestination(Mode mode) throws IOException {
        Version earlier = isResumed() ? ofDestination.version().orElseThrow() : null;
        Version proven = earlier != null && mode == Mode.CONTINUE
                ? ofDestination.state().orElseThrow().provenSince(earlier)
                : null;
        // Files that have arrived must stay newer than the marker, or they would look replaceable.
        if (earlier != null && walk.find(destination, entry -> entry.version().compareTo(earlier) > 0).isPresent()) {
            return proven;
        }
        FolderMarker state = FolderMarker.of(transfer.isMove() ? Role.MOVE_DESTINATION : Role.COPY_DESTINATION, source);
        Version first = take(ofDestination, state);
        Version since = mode == Mode.REPLACE ? first : proven;
        if (since != null && transfer.isMove()) {
            walk.then(destination, () -> take(ofDestination, state.replacingOlderThan(since, first)));
        }
        return since;
    }

    /** A source that is half of another move is protected already, and nothing can replace a history. */
    private void takeSource() throws IOException {
        Policy policy = folders.policies().policies().of(source);
        if (transfer.isMove() && ofSource.state().filter(FolderMarker::isOfMove).isEmpty()
                && (policy == null || !policy.isArchive())) {
            var _ = take(ofSource, FolderMarker.of(Role.MOVE_SOURCE, destination));
        }
    }

    private Version take(OwnedMarker marker, FolderMarker state) throws IOException {
        try {
            return marker.write(state.contentType());
        } catch (Problem problem) {
            if (problem.kind() != Kind.PRECONDITION_FAILED) {
                throw problem;
            }
            throw transfer.overwrites() || state.role() == Role.MOVE_SOURCE
                    ? changedMeanwhile()
                    : CopyService.destinationExists();
        }
    }

    private static Problem changedMeanwhile() {
        return new Problem(Kind.FOLDER_CONFLICT, "another request has changed one of the two folders meanwhile");
    }

    /** The destination comes first: if a repetition of this move has taken it, the source belongs to that one too. */
    private void restoreMarkers() throws IOException {
        if (ownsDestination()) {
            ofDestination.restore();
            ofSource.restore();
        }
    }

    private boolean ownsDestination() {
        return folders.find(requester, destination).map(Found::version).equals(ofDestination.version());
    }

    private boolean transferFile(Found entry, Mode mode) throws IOException {
        if (FolderWalk.isMarker(entry)) {
            hasSubfolderMarkers = true;
            return false;
        }
        try {
            return transferKey(entry, transfer.overwrites() && mode != Mode.REVERSE);
        } catch (Problem problem) {
            throw problem.kind() == Kind.PRECONDITION_FAILED
                    ? new Problem(Kind.FOLDER_CONFLICT, "both folders have this file; compare the two, and delete one")
                    : problem;
        }
    }

    /**
     * A subfolder that exists in the destination needs no second marker. The state of another transfer moves with its
     * folder, unless this move completes that transfer. A copy belongs to no transfer.
     */
    private boolean transferMarker(Found entry, Mode mode) throws IOException {
        Key target = renamed(entry, source, destination);
        Optional<FolderMarker> state = UnfinishedTransfers.stateOf(entry);
        try {
            if (state.isEmpty() || (transfer.isMove() && !state.get().is(state.get().role(), target))) {
                return transferKey(entry, mode == Mode.REPLACE || (mode == Mode.CONTINUE && transfer.overwrites()));
            }
            Optional<Found> present = folders.find(requester, target).filter(FolderWalk::isMarker);
            var _ = folders.values().mark(requester, Action.PUT, target, FolderMarker.TYPE, WriteOptions
                    .ifUnchanged(present.filter(_ -> transfer.overwrites()).map(Found::version))
                    .withMovedFrom(transfer.movedFrom()));
            return !transfer.isMove() || folders.deleteIfUnchanged(requester, entry);
        } catch (Problem problem) {
            if ((problem.kind() != Kind.PRECONDITION_FAILED && problem.kind() != Kind.WRITE_ONCE)
                    || folders.find(requester, target).filter(FolderWalk::isMarker).isEmpty()) {
                throw problem;
            }
            return transfer.isMove() && folders.deleteIfUnchanged(requester, entry);
        }
    }

    /** Returns false if a write-once key already had the bytes. */
    private boolean transferKey(Found entry, boolean overwrites) throws IOException {
        return folders.copies().transfer(requester,
                new Transfer(entry.key(), renamed(entry, source, destination), transfer.isMove(), overwrites),
                WriteOptions.NONE).hasChanged();
    }

    /** Looks at the markers again, because another move may have begun since the plan. */
    private void deleteOlderThan(Version since) {
        if (!ownsDestination()) {
            throw changedMeanwhile();
        }
        if (!since.isDated() || unfinished.overlappingMove().isPresent()) {
            return;
        }
        walk.forEach(destination, CONCURRENT_DELETES, entry -> {
            // A write-once key that already had the bytes of its source keeps its old version.
            if (!entry.version().isDated() || entry.version().compareTo(since) >= 0 || hasArrived(entry)) {
                return false;
            }
            folders.policies().requireReplaceable(entry.key());
            return folders.deleteIfUnchanged(requester, entry);
        });
    }

    private boolean hasArrived(Found entry) {
        String name = source.text() + entry.name().substring(destination.text().length());
        return withMembers && name.getBytes(StandardCharsets.UTF_8).length <= folders.settings().maxKeyBytes()
                && folders.find(requester, Key.of(name)).isPresent();
    }

    /**
     * If the source was half of another unfinished move, the destination is that half now. The write that ends the
     * marker's protection also records the success, so that no repetition finds neither and replaces the moved files.
     */
    private void finish(Mode mode, Optional<String> idempotencyKey) throws IOException {
        if (transfer.isMove() && !ofSource.delete()) {
            folders.attempts().rememberTransfer(requester, transfer, idempotencyKey);
            return;
        }
        String type = ofSource.state()
                .filter(other -> transfer.isMove() && other.isOfMove() && mode != Mode.REVERSE
                        && !other.is(other.role(), destination))
                .map(other -> other.withoutAge().contentType()).orElse(FolderMarker.TYPE);
        ofDestination.writeLast(type, EarlierAttempts.keyOfLastMarker(transfer, idempotencyKey));
    }

    private Key renamed(Found entry, Key from, Key to) {
        return new KeyNames(folders.settings().maxKeyBytes())
                .of(to.text() + entry.name().substring(from.text().length()));
    }
}
