package io.kadmos.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.stream.Stream;

import io.kadmos.model.Exchange.Change;
import io.kadmos.model.Request.Kind;

/**
 * Exception: a MOVE of a folder may stop with its files under two names. This class protects both halves from later
 * copies and moves, until the move is completed or a client writes or deletes the marker of one of its folders.
 */
final class UnfinishedMoves {

    private final List<Move> moves = new ArrayList<>();

    /** The contents, by key, of the files that have arrived and of those that have not. */
    record Move(String from, String to, Map<String, String> moved, Map<String, String> left) {}

    List<Move> all() {
        return List.copyOf(moves);
    }

    void changed(Exchange exchange, Change change) {
        Request request = exchange.request;
        boolean isOfDestination = request.isDav() && request.kind().isTransfer()
                && change.key().startsWith(Request.asFolder(request.destination()));
        for (Move move : exchange.unfinished) {
            if (isOfDestination && moves.contains(move) && change.before() != null && !change.key().endsWith("/")) {
                Violation.require(!loses(exchange, change, move), "no file of an unfinished move is lost",
                        change + " by " + request);
            }
        }
        boolean isOwnMarker = request.isDav() && request.kind().isTransfer() && change.after() != null
                && Stream.of(request.key(), request.destination()).map(Request::asFolder).anyMatch(change.key()::equals)
                && change.after().isUnfinishedMarker();
        boolean keepsMarker = isOwnMarker || (change.before() != null && change.after() != null
                && change.before().type().equals(change.after().type()));
        if (!keepsMarker) {
            moves.removeIf(move -> move.to.equals(change.key()) || move.from.equals(change.key()));
        }
    }

    private static boolean loses(Exchange exchange, Change change, Move move) {
        String content = change.before().content();
        String source = Request.asFolder(exchange.request.key());
        String destination = Request.asFolder(exchange.request.destination());
        boolean isLeft = content.equals(move.left.get(change.key()));
        if (change.after() == null) {
            // Exception: an earlier move that is completed still replaces the keys that it found.
            Value marker = exchange.atStart().get(destination);
            return content.equals(move.moved.get(change.key())) || (isLeft && !move.from.startsWith(PolicyFile.ARCHIVE)
                    && !(marker != null && marker.type().contains(";since=")));
        }
        boolean isMovedBack = move.to.length() <= source.length() && source.startsWith(move.to)
                && destination.equals(move.from + source.substring(move.to.length()));
        return isLeft && isMovedBack && !content.equals(change.after().content());
    }

    void ended(Exchange exchange, NavigableMap<String, Value> keys) {
        Request request = exchange.request;
        if (request.isDav() && request.kind() == Kind.MOVE) {
            String from = Request.asFolder(request.key());
            String to = Request.asFolder(request.destination());
            if (exchange.hasSucceeded()) {
                moves.removeIf(move -> move.from.equals(from) && move.to.equals(to));
            } else if (!exchange.isInterleaved) {
                add(exchange, from, to, keys);
            }
        }
        moves.removeIf(move -> move.left.entrySet().stream().noneMatch(
                file -> keys.containsKey(file.getKey()) && keys.get(file.getKey()).content().equals(file.getValue())));
    }

    private void add(Exchange exchange, String from, String to, NavigableMap<String, Value> keys) {
        Move move = new Move(from, to, new HashMap<>(), new HashMap<>());
        Exchange.inside(exchange.atStart(), from).forEach((key, value) -> {
            if (key.endsWith("/")) {
                return;
            }
            if (keys.containsKey(key)) {
                move.left.put(key, value.content());
            } else {
                move.moved.put(to + key.substring(from.length()), value.content());
            }
        });
        if (keys.containsKey(to) && exchange.changes.stream()
                .anyMatch(each -> each.key().startsWith(to) && each.after() != null && !each.key().endsWith("/"))) {
            moves.add(move);
        }
    }
}
