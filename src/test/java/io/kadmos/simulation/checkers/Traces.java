package io.kadmos.simulation.checkers;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Version;

/**
 * The writes of one key as observed on the disks: whether a write ever reached a disk, with which version, and at which
 * position in the chain. A write that reached no disk never happened; the other information only tells the search what
 * to try first.
 */
public final class Traces {

    /** A position after all others. */
    static final long NO_PLACE = Long.MAX_VALUE;

    private static final long TRANSACTION = 2;

    private final Map<OpId, Long> places = new HashMap<>();
    private final Map<Version, Integer> writers = new HashMap<>();
    private final Map<Integer, Ballot> highestBallots = new HashMap<>();
    private final boolean complete;

    private Traces(boolean complete) {
        this.complete = complete;
    }

    /** Traces for a history in which the disks were not observed. */
    static Traces none() {
        return new Traces(false);
    }

    /** Traces that will be given every record that is submitted to a disk. */
    static Traces complete() {
        return new Traces(true);
    }

    /** Notes that a record was submitted to a disk. */
    void seen(StoredRecord record) {
        List<AppliedOp> newest = record.header().history().newest();
        if (!newest.isEmpty()) {
            places.put(newest.getFirst().op(), record.header().history().chainCount());
        }
        if (!record.header().tombstone()) {
            Values.attemptOf(record.body()).ifPresent(attempt -> {
                writers.put(record.header().version(), attempt);
                places.put(ofTransaction(attempt), record.header().history().chainCount());
                highestBallots.merge(attempt, record.accepted(), Ballot::max);
            });
        }
    }

    /** Stands for the operation ID of a transaction's write, which its client does not know. */
    public static OpId ofTransaction(int attempt) {
        return new OpId(TRANSACTION, attempt);
    }

    /** The values that reached a disk. The chosen ones are in order, because no ballot returns to an older one. */
    public List<Integer> values() {
        return highestBallots.entrySet().stream().sorted(Map.Entry.comparingByValue()).map(Map.Entry::getKey).toList();
    }

    /** Whether an attempt may have happened at all. */
    boolean mayHaveHappened(Attempt attempt) {
        return !complete || attempt.isCertain() || places.containsKey(attempt.op().orElseThrow())
                || (attempt.action() instanceof Attempt.Action.Delete(var op, _) && op.high() == TRANSACTION);
    }

    /** The apparent position of a write among the writes of its key. */
    long place(Attempt attempt) {
        return attempt.op().map(op -> places.getOrDefault(op, NO_PLACE)).orElse(NO_PLACE);
    }

    /** Maps each version to the attempt that wrote it. */
    public Map<Version, Integer> writers() {
        return writers;
    }
}
