package io.kadmos.dht.register.coordinator.write;

import java.time.Duration;
import java.util.function.Consumer;

import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.OutcomeUnknown;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.coordinator.round.Deadline;

/**
 * One client's write in a batch (protocol.md R20, R36).
 *
 * @param version a unique version, returned to the client if a later write of the batch replaced the value
 */
public record BatchedWrite(Mutation mutation, Version version, Deadline deadline, Consumer<WriteOutcome> done) {

    /** The most writes in one batch. */
    static final int MAX_WRITES = 64;

    /**
     * Whether this write may join the batch of another write. A batch has the deadline of its first write. A write that
     * would gain time, or lose much, runs alone.
     */
    boolean canFollow(BatchedWrite first, Duration maxTimeLost) {
        Duration shortenedBy = deadline.at().minus(first.deadline.at());
        return !shortenedBy.isNegative() && shortenedBy.compareTo(maxTimeLost) <= 0;
    }

    /** The outcome of this write if that of its batch is unknown. */
    OutcomeUnknown unknownLike(OutcomeUnknown ofBatch) {
        return new OutcomeUnknown(version, mutation.op(), ofBatch.cause(), ofBatch.obstacle());
    }
}
