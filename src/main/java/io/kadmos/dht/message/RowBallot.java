package io.kadmos.dht.message;

import java.util.List;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Ballot;

/**
 * Another row of a request's slot, and the ballot that the member must have accepted for it (protocol.md R30).
 *
 * @param accepted the floor of the epoch if the row must be absent
 */
public record RowBallot(Key key, Ballot accepted) {

    /** The idempotency record of a write, and that of the entry which the write evicts. */
    static final int MAX_PER_REQUEST = 2;

    static List<RowBallot> checked(List<RowBallot> rows) {
        if (rows.size() > MAX_PER_REQUEST) {
            throw new IllegalArgumentException("a request must name at most " + MAX_PER_REQUEST + " other rows");
        }
        return List.copyOf(rows);
    }
}
