package io.kadmos.dht.register.coordinator.write;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.BodyInclusion;
import io.kadmos.dht.message.Request.Query;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.RowBallot;
import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.rpc.CallResult;

/**
 * The idempotency records on which an early ACCEPT relies (protocol.md R30). The gateway reads them at the near member,
 * and the far member completes that quorum read by comparing its own rows. Event loop only.
 */
final class NearRecords {

    private final ProposalRun run;
    private final @Nullable OpId sought;
    private final @Nullable AppliedOp evicted;
    private final List<RowBallot> rows = new ArrayList<>(2);

    /** The records that the operation of a run needs in order to extend this history. */
    NearRecords(ProposalRun run, WriteHistory history) {
        TrustedTime now = run.gateway().trustedTime();
        this.run = run;
        this.sought = run.operation().lookupFor(history, now);
        this.evicted = run.operation().unrecordedEviction(history, now);
    }

    boolean areNeeded() {
        return sought != null || evicted != null;
    }

    /** Reports whether the near member has the record of the evicted entry, and none of the write itself. */
    void query(Member near, SlotEpoch where, Consumer<Boolean> done) {
        List<OpId> ops = new ArrayList<>(2);
        if (sought != null) {
            ops.add(sought);
        }
        if (evicted != null) {
            ops.add(evicted.op());
        }
        Parallel.forEach(ops, ops.size(), (op, ended) -> {
            Key key = run.idempotencyRecords().keyOf(op);
            run.gateway().members().ask(near, new Query(where, key, BodyInclusion.IF_SMALL), run.deadline().call(),
                    result -> {
                        if (result instanceof CallResult.Responded(Response.Current(var header, _, _), _)) {
                            onRow(op, key, new ReplicaValue(header, null), where.epoch());
                        }
                        ended.run();
                    });
        }, () -> done.accept(rows.size() == ops.size()));
    }

    private void onRow(OpId op, Key key, ReplicaValue row, int epoch) {
        boolean isOwn = op.equals(sought);
        if (isOwn ? row.header() == null : isRecordOf(Objects.requireNonNull(evicted), row, epoch)) {
            rows.add(new RowBallot(key, row.accepted(epoch)));
        } else if (!isOwn) {
            run.idempotencyRecords().noteMissing();
        }
    }

    /**
     * Whether a row proves that an entry has its idempotency record. A row of an older epoch may be unchosen
     * (protocol.md R9), and an identity round can leave an empty row.
     */
    static boolean isRecordOf(AppliedOp entry, ReplicaValue row, int epoch) {
        return row.accepted(epoch).epoch() == epoch && row.history(epoch).newest().contains(entry);
    }

    /** The rows that the second member to promise must hold too. */
    List<RowBallot> rows() {
        return rows;
    }

    /** Lets an operation decide as if a quorum had returned these rows, until {@link #forget} is called. */
    void assume(RegisterOperation operation, Ballot ballot) {
        OpId op = sought;
        AppliedOp entry = evicted;
        if (op != null) {
            operation.learn(known -> known.read(op, ReplicaValue.NOTHING, ballot));
        }
        if (entry != null) {
            operation.learn(known -> known.withWritten(List.of(entry)));
        }
    }

    /**
     * Makes the operation forget the rows of {@link #assume}. The rows of one member prove nothing for any other
     * proposal.
     */
    void forget(RegisterOperation operation) {
        if (areNeeded()) {
            operation.learn(_ -> KnownIdempotencyRecords.NONE);
        }
    }
}
