package io.kadmos.service;

import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.kadmos.access.Principal;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.service.CopyService.Transfer;
import io.kadmos.service.api.KeyAudit;
import io.kadmos.service.api.Requester;
import io.kadmos.service.value.FolderMarker;

/** Finds the unfinished copies and moves that concern a transfer, from the markers of their destinations. */
record UnfinishedTransfers(FolderService folders, Requester requester, FolderWalk walk, Transfer transfer) {

    /** Whether the transfer repeats an unfinished move, for the whole folder or for one of its subfolders. */
    boolean isContinued() {
        return connects(transfer.source().text(), transfer.destination().text(), FolderMarker::isMove);
    }

    /** Whether the transfer goes in the opposite direction of an unfinished one. */
    boolean isReversed() {
        return connects(transfer.destination().text(), transfer.source().text(), _ -> true);
    }

    private boolean connects(String from, String to, Predicate<FolderMarker> isWanted) {
        if (state(to).filter(isWanted).filter(marker -> marker.isFrom(Key.of(from))).isPresent()) {
            return true;
        }
        String fromParent = parent(from);
        String toParent = parent(to);
        return !fromParent.isEmpty() && !toParent.isEmpty()
                && from.substring(fromParent.length()).equals(to.substring(toParent.length()))
                && connects(fromParent, toParent, isWanted);
    }

    /** The destination of another unfinished move that is the source, or is above or inside one of the two folders. */
    Optional<String> overlappingMove() {
        Stream<String> above = Stream.of(transfer.source().text(), parent(transfer.destination().text()))
                .flatMap(start -> Stream.iterate(start, name -> !name.isEmpty(), UnfinishedTransfers::parent));
        return above.filter(name -> state(name).filter(FolderMarker::isMove).isPresent()).findFirst()
                .or(() -> moveInside(transfer.source())).or(() -> moveInside(transfer.destination()));
    }

    private Optional<String> moveInside(Key folder) {
        return walk.find(folder, entry -> stateOf(entry).filter(FolderMarker::isMove).isPresent()).map(Found::name);
    }

    /** It reads as the node, because a token for a subfolder must not destroy the files of a move above it either. */
    private Optional<FolderMarker> state(String folder) {
        return folders
                .find(new Requester(Principal.UNRESTRICTED, requester.trace(), requester.progress(), KeyAudit.NONE),
                        Key.of(folder))
                .flatMap(UnfinishedTransfers::stateOf);
    }

    static Optional<FolderMarker> stateOf(Found entry) {
        return FolderWalk.isMarker(entry) ? FolderMarker.parse(entry.contentType()) : Optional.empty();
    }

    private static String parent(String folder) {
        return folder.substring(0, folder.lastIndexOf('/', folder.length() - 2) + 1);
    }
}
