package io.kadmos.dht.rpc;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.RowDigest;

/**
 * Collects the responses to the subrequests of one {@link io.kadmos.dht.message.Request.ListSlots}. Event loop only.
 */
final class ListedSlots {

    /** The size in bytes at which the combined response is full, so that it does not crowd out client traffic. */
    static final int FULL_BYTES = 128 << 10;
    /** The size of a row excluding its key. */
    private static final int ROW_BYTES = 24;
    /** An upper bound on the size of a response without rows. */
    private static final int OTHER_BYTES = 2 << 10;

    /** Keyed by subrequest index. */
    private final Map<Integer, Response> replies = new TreeMap<>();
    private final int requests;
    private final Consumer<Response> done;

    /** Waits for the given number of responses, at least one, and then calls {@code done} once. */
    ListedSlots(int requests, Consumer<Response> done) {
        this.requests = requests;
        this.done = done;
    }

    /** Records the response to a subrequest. A second response to the same subrequest is ignored. */
    void responded(int request, Response reply) {
        if (replies.putIfAbsent(request, reply) == null && replies.size() == requests) {
            done.accept(new Response.SlotsListed(thatFit()));
        }
    }

    /** The leading responses that fit, at least one. */
    private List<Response> thatFit() {
        List<Response> fitting = new ArrayList<>();
        int bytes = 0;
        for (Response reply : replies.values()) {
            bytes += bytes(reply);
            if (bytes > FULL_BYTES && !fitting.isEmpty()) {
                break;
            }
            fitting.add(reply);
        }
        return fitting;
    }

    private static int bytes(Response reply) {
        return switch (reply) {
            case Response.Rows(var rows, _) -> bytes(rows);
            case Response.SalvagedRows(var rows, _) -> bytes(rows);
            case Response.StateTransferPage(_, var rows, var corrupt, _, _, _) ->
                bytes(rows) + corrupt.stream().mapToInt(Key::length).sum() + Short.BYTES * corrupt.size();
            case Response _ -> OTHER_BYTES;
        };
    }

    private static int bytes(List<RowDigest> rows) {
        return rows.stream().mapToInt(row -> row.key().length() + ROW_BYTES).sum();
    }
}
