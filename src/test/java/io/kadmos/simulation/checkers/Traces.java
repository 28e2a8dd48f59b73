package io.kadmos.simulation.checkers;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Version;

/**
 * The writes of one key as observed on the disks: whether a write ever reached a disk, with which version, and at which
 * position in the chain. A write that reached no disk never happened; the other information only tells the search what
 * to try first.
 */
final class Traces {

    /** A position after all others. */
    static final long NO_PLACE = Long.MAX_VALUE;

    private final Map<OpId, Long> places = new HashMap<>();
    private final Map<Version, Integer> writers = new HashMap<>();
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
            Values.attemptOf(record.body()).ifPresent(attempt -> writers.put(record.header().version(), attempt));
        }
    }

    /** Whether an attempt may have happened at all. */
    boolean mayHaveHappened(Attempt attempt) {
        return !complete || attempt.isCertain() || places.containsKey(attempt.op().orElseThrow());
    }

    /** The apparent position of a write among the writes of its key. */
    long place(Attempt attempt) {
        return attempt.op().map(op -> places.getOrDefault(op, NO_PLACE)).orElse(NO_PLACE);
    }

    /** Maps each version to the attempt that wrote it. */
    Map<Version, Integer> writers() {
        return writers;
    }
}
