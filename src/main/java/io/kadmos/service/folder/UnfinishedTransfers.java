package io.kadmos.service.folder;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.kadmos.access.Principal;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.service.CopyService.Transfer;
import io.kadmos.service.api.KeyAudit;
import io.kadmos.service.api.Requester;
import io.kadmos.service.value.FolderMarker;
import io.kadmos.service.value.FolderMarker.Role;

/** Finds the unfinished copies and moves that concern a transfer, from the markers of their folders. */
record UnfinishedTransfers(FolderService folders, Requester requester, FolderWalk walk, Transfer transfer) {

    /** Whether the transfer repeats an unfinished move, for the whole folder or for one of its subfolders. */
    boolean isContinued() {
        return connects(transfer.source().text(), transfer.destination().text(), List.of(Role.MOVE_DESTINATION));
    }

    /** Whether the transfer goes in the opposite direction of an unfinished one. */
    boolean isReversed() {
        return connects(transfer.destination().text(), transfer.source().text(),
                List.of(Role.MOVE_DESTINATION, Role.COPY_DESTINATION));
    }

    private boolean connects(String from, String to, List<Role> roles) {
        if (state(to).filter(marker -> roles.stream().anyMatch(role -> marker.is(role, Key.of(from)))).isPresent()
                || state(from).filter(marker -> marker.is(Role.MOVE_SOURCE, Key.of(to))).isPresent()) {
            return true;
        }
        String fromParent = parent(from);
        String toParent = parent(to);
        return !fromParent.isEmpty() && !toParent.isEmpty()
                && from.substring(fromParent.length()).equals(to.substring(toParent.length()))
                && connects(fromParent, toParent, roles);
    }

    /** A folder with half of another unfinished move that is the destination, or is above or inside it. */
    Optional<String> overlappingMove() {
        return Stream.iterate(transfer.destination().text(), name -> !name.isEmpty(), UnfinishedTransfers::parent)
                .filter(this::isHalfOfOtherMove).findFirst()
                .or(() -> walk
                        .find(transfer.destination(),
                                entry -> stateOf(entry).filter(FolderMarker::isOfMove).isPresent())
                        .map(Found::name));
    }

    /** A move from the same source to a folder above the destination is another move. */
    private boolean isHalfOfOtherMove(String folder) {
        boolean isDestination = folder.equals(transfer.destination().text());
        return state(folder).filter(FolderMarker::isOfMove)
                .filter(marker -> !(isDestination && marker.is(Role.MOVE_DESTINATION, transfer.source()))).isPresent();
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
