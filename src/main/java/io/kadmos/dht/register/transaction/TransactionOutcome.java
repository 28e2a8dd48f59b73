package io.kadmos.dht.register.transaction;

import java.util.List;
import java.util.Optional;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Applied;
import io.kadmos.dht.register.FailureCause;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Refused;

/** How a transaction ended. Only {@link Committed} and {@link Unknown} may have changed anything. Immutable. */
public sealed interface TransactionOutcome {

    /**
     * One list was applied.
     *
     * @param failed empty if that list is {@code then}
     * @param isReplay whether an earlier request with the same retry ID ran the transaction and had these results
     */
    record Committed(List<FailedComparison> failed, List<Result> results, boolean isReplay)
            implements
                TransactionOutcome {}

    /** Another transaction has stored its result under the same retry ID. */
    record RetryIdReused() implements TransactionOutcome {}

    /** The review refused the list. */
    record Rejected(Refused.Reason reason) implements TransactionOutcome {}

    /** The result of a get would exceed {@link Transaction#MAX_BYTES}. */
    record TooLarge(boolean isThen, int step) implements TransactionOutcome {}

    /** The transaction was not applied and never will be. */
    record Aborted(FailureCause reason) implements TransactionOutcome {}

    /** The commit was sent, but no quorum confirmed it. The transaction takes effect completely or not at all. */
    record Unknown() implements TransactionOutcome {}

    /**
     * A comparison that did not hold.
     *
     * @param current the key's version; empty if it had no value
     */
    record FailedComparison(int index, Key key, Optional<Version> current) {}

    /** The result of a step. */
    sealed interface Result {

        Key key();

        /** What a get found. */
        record Got(Key key, Optional<Read.Value> value) implements Result {}

        /** The effect of a put. It has no fencing token if the key already had the value. */
        record Stored(Key key, Applied applied) implements Result {}

        /** The effect of a delete. */
        record Deleted(Key key, Applied applied) implements Result {}
    }
}
