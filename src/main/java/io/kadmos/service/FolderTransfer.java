package io.kadmos.service;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.access.Action;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.format.KeyNames;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.CopyService.Transfer;
import io.kadmos.service.FolderService.Result;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.value.FolderMarker;

/**
 * One COPY or MOVE of a folder. Not thread-safe; blocks.
 *
 * <p>
 * RFC 4918 replaces a destination by deleting it first. Two crossing moves would then lose both folders, and the retry
 * of an interrupted move would delete the half that has arrived. A transfer therefore deletes last, and only keys that
 * are proved to be older than its first attempt. Until its end, the destination's {@link FolderMarker} names the
 * source. Every write of that marker is conditional, so one transfer at a time owns a destination. While a move is
 * unfinished, its files are under two names: a transfer between these two merges them, and no other may replace them.
 */
final class FolderTransfer {

    private static final int CONCURRENT_COPIES = 4;

    private final FolderService folders;
    private final Requester requester;
    private final Transfer transfer;
    private final boolean withMembers;
    private final Key source;
    private final Key destination;
    private final FolderWalk walk;
    private final UnfinishedTransfers unfinished;
    private Optional<Version> markerVersion = Optional.empty();
    private volatile boolean hasSubfolderMarkers;

    private enum Mode {
        /** The destination has no keys. */
        CREATE,
        /** The keys of the destination are replaced. */
        REPLACE,
        /** An unfinished move goes on. It replaces the keys that its marker proves to be old. */
        CONTINUE,
        /** An unfinished transfer is undone. The destination has the rest of the files, so nothing is replaced. */
        REVERSE
    }

    FolderTransfer(FolderService folders, Requester requester, Transfer transfer, boolean withMembers) {
        this.folders = folders;
        this.requester = requester;
        this.transfer = transfer;
        this.withMembers = withMembers;
        this.source = transfer.source();
        this.destination = transfer.destination();
        this.walk = new FolderWalk(folders.values(), requester);
        this.unfinished = new UnfinishedTransfers(folders, requester, walk, transfer);
    }

    Result run(Optional<Found> replacedFile) throws IOException {
        transfer.authorize(requester.principal());
        requester.principal().require(Action.READ, destination);
        // In this order, because an earlier attempt removes its source first and clears the marker afterwards.
        Optional<Found> marker = folders.find(requester, destination);
        if (!folders.exists(requester, source)) {
            throw Outcomes.notFound(Consistency.LINEARIZABLE);
        }
        Optional<Found> ofSource = folders.find(requester, source);
        Mode mode = plan(marker, ofSource);
        markerVersion = marker.map(Found::version);
        Version since = begin(mode, marker);
        if (withMembers) {
            walk.forEach(source, CONCURRENT_COPIES, entry -> transferFile(entry, mode));
        }
        if (hasSubfolderMarkers) { // last, so that a transfer that fails for every file has changed nothing
            walk.forEach(source, CONCURRENT_COPIES, entry -> FolderWalk.isMarker(entry) && transferMarker(entry, mode));
        }
        if (since != null) {
            walk.then(destination, () -> deleteOlderThan(since));
        }
        if (walk.hasFailedWithoutChange() && marker.flatMap(UnfinishedTransfers::stateOf).isEmpty()) {
            walk.always(destination, () -> mark(marker.map(old -> Marks.ofCopy(old.contentType())).orElse(null)));
        }
        walk.then(destination, () -> finish(mode, ofSource));
        replacedFile.ifPresent(file -> walk.then(file.key(), () -> folders.deleteIfUnchanged(requester, file)));
        return walk.result();
    }

    /** Changes nothing. @throws Problem if the transfer is refused */
    private Mode plan(Optional<Found> marker, Optional<Found> ofSource) {
        boolean hasMembers = folders.hasMembers(requester, destination);
        if (!transfer.overwrites() && (hasMembers || marker.isPresent())) {
            throw CopyService.destinationExists();
        }
        if (Stream.of(marker, ofSource).flatMap(Optional::stream).anyMatch(each -> each.bytes() > 0)) {
            throw new Problem(Kind.FOLDER_CONFLICT, "the key with the folder's own name has a value; move or delete"
                    + " that key under /kv/ first");
        }
        Optional<FolderMarker> move = marker.flatMap(UnfinishedTransfers::stateOf).filter(FolderMarker::isMove);
        if (move.filter(each -> !each.isFrom(source)).isPresent()) {
            throw conflictWith(destination.text());
        }
        if (!hasMembers && move.isEmpty()) {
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
                    "a COPY or MOVE between these folders is incomplete; repeat it first");
        }
        return isReversed ? Mode.REVERSE : Mode.CONTINUE;
    }

    private static Problem conflictWith(String folder) {
        return new Problem(Kind.FOLDER_CONFLICT, "a MOVE to " + folder + " is running or incomplete, and this request"
                + " could replace some of its files; repeat that MOVE, move the folder back, or delete the key "
                + folder
                + " under /kv/ to keep the files where they are");
    }

    /** Takes the destination. Returns the version below which its keys are to be deleted, or null. */
    private @Nullable Version begin(Mode mode, Optional<Found> marker) throws IOException {
        FolderMarker state = FolderMarker.of(source, transfer.isMove());
        Version first;
        try {
            first = mark(state.contentType());
        } catch (Problem problem) {
            throw problem.kind() == Kind.PRECONDITION_FAILED ? lostDestination() : problem;
        }
        Version since = switch (mode) {
            case CREATE, REVERSE -> null;
            case REPLACE -> first;
            case CONTINUE -> marker.flatMap(UnfinishedTransfers::stateOf).filter(FolderMarker::isMove)
                    .map(earlier -> earlier.provenSince(marker.orElseThrow().version())).orElse(null);
        };
        if (since != null && transfer.isMove()) {
            walk.then(destination, () -> mark(state.replacingOlderThan(since, first).contentType()));
        }
        return since;
    }

    private Problem lostDestination() {
        return transfer.overwrites()
                ? new Problem(Kind.FOLDER_CONFLICT, "another request has changed the destination meanwhile")
                : CopyService.destinationExists();
    }

    /** Writes the destination's marker if nobody else has, or deletes it if the type is null. */
    private Version mark(@Nullable String type) throws IOException {
        Version version = folders.values().mark(requester, destination, type,
                WriteOptions.ifUnchanged(markerVersion).withMovedFrom(transfer.movedFrom())).applied().version();
        markerVersion = Optional.of(version);
        return version;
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

    /** A subfolder that exists in the destination needs no second marker. */
    private boolean transferMarker(Found entry, Mode mode) throws IOException {
        try {
            return transferKey(entry, mode == Mode.REPLACE || (mode == Mode.CONTINUE && transfer.overwrites()));
        } catch (Problem problem) {
            if (problem.kind() != Kind.PRECONDITION_FAILED && problem.kind() != Kind.WRITE_ONCE) {
                throw problem;
            }
            if (folders.find(requester, renamed(entry, source, destination)).filter(FolderWalk::isMarker).isEmpty()) {
                throw problem;
            }
            return transfer.isMove() && folders.deleteIfUnchanged(requester, entry);
        }
    }

    /** Returns false if a write-once key already had the bytes. */
    private boolean transferKey(Found entry, boolean overwrites) throws IOException {
        return folders.copies().transfer(requester,
                new Transfer(entry.key(), renamed(entry, source, destination), transfer.isMove(), overwrites),
                WriteOptions.NONE).replicas() > 0;
    }

    /** Looks at the markers again, because another move may have begun since the plan. */
    private void deleteOlderThan(Version since) {
        if (!folders.find(requester, destination).map(Found::version).equals(markerVersion)) {
            throw lostDestination();
        }
        if (!since.isDated() || unfinished.overlappingMove().isPresent()) {
            return;
        }
        walk.forEach(destination, FolderService.CONCURRENT_DELETES, entry -> {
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

    /** If the source was half of an unfinished move, the destination is that half now. */
    private void finish(Mode mode, Optional<Found> ofSource) throws IOException {
        Optional<Found> moved = ofSource.filter(_ -> transfer.isMove());
        if (moved.isEmpty() || folders.deleteIfUnchanged(requester, moved.get())) {
            var _ = mark(moved.flatMap(UnfinishedTransfers::stateOf)
                    .filter(other -> other.isMove() && mode != Mode.REVERSE && !other.isFrom(destination))
                    .map(other -> new FolderMarker(other.source(), true, null, 0).contentType())
                    .orElse(FolderMarker.TYPE));
        }
    }

    private Key renamed(Found entry, Key from, Key to) {
        return new KeyNames(folders.settings().maxKeyBytes())
                .of(to.text() + entry.name().substring(from.text().length()));
    }
}
