package io.kadmos.dht.register.replica;

import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.Response.Refusal;
import io.kadmos.dht.message.RowBallot;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.storage.Row;

/**
 * The CASPaxos acceptor for one register: which ballots a replica promises and which records it accepts
 * (protocol.md R2, R14, R15). Pure: it returns a verdict for a row, and {@link ReplicaServer} applies it. An equal
 * ballot always belongs to the same round of the same proposer (protocol.md R1), so a repeated request is granted
 * again.
 */
final class Acceptor {

    private Acceptor() {}

    /** What a replica does with a request. */
    sealed interface Verdict {

        /** The replica rejects the request. */
        record Refuse(Refusal refusal) implements Verdict {}

        /** The replica promises or accepts. */
        record Grant() implements Verdict {}

        /** The replica holds the record at this very ballot already and confirms it again. */
        record Repeat() implements Verdict {}
    }

    /** Phase 1: whether to promise a ballot. A corrupt row promises nothing, since its accepted record is unknown. */
    static Verdict prepare(Row row, Ballot ballot) {
        if (row.isCorrupt()) {
            return new Verdict.Refuse(new Response.Corrupt());
        }
        return takes(row, ballot) ? new Verdict.Grant() : preempted(row, ballot);
    }

    /**
     * Phase 2: whether to accept a record at its ballot. A corrupt row accepts only a ballot above everything that the
     * replica may have promised or accepted before. Such a ballot was promised by a quorum of other members
     * (protocol.md R15).
     */
    static Verdict accept(Row row, StoredRecord record) {
        Ballot ballot = record.accepted();
        if (!row.isCorrupt() && row.record().filter(held -> held.accepted().equals(ballot)).isPresent()) {
            return new Verdict.Repeat();
        }
        return takes(row, ballot) ? new Verdict.Grant() : preempted(row, ballot);
    }

    /**
     * Whether an early ACCEPT may be treated like an ordinary one. This replica and the source of the basis then
     * form a quorum whose promises have no newer record (protocol.md R27).
     */
    static boolean admitsEarly(Row row, Ballot basis, Ballot ballot) {
        if (row.isCorrupt()) {
            return false;
        }
        Ballot accepted = row.record().map(StoredRecord::accepted).orElseGet(() -> Ballot.absentIn(ballot.epoch()));
        return accepted.equals(ballot) || (row.allowsEarlyAccept(ballot) && !basis.isBelow(accepted));
    }

    /** Whether this replica and the near member agree about a required row (protocol.md R30). */
    static boolean matches(RowBallot expected, Ballot held) {
        return expected.accepted().equals(held);
    }

    private static boolean takes(Row row, Ballot ballot) {
        return !ballot.isBelow(row.promised(ballot.epoch()));
    }

    private static Verdict preempted(Row row, Ballot ballot) {
        return new Verdict.Refuse(new Response.Preempted(row.promised(ballot.epoch())));
    }
}
