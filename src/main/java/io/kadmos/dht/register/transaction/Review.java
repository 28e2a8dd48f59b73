package io.kadmos.dht.register.transaction;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.dht.register.Refused;

/**
 * Lets the caller of a transaction check and adjust the list that is about to be committed, while the keys that it
 * writes are locked. It is called on the event loop, once for each attempt that gets so far, and may respond later.
 * Another operation may abort a transaction whose review takes a second.
 */
@FunctionalInterface
public interface Review {

    /** Approves every list as it is. */
    Review NONE = (draft, done) -> done.accept(new Approved(draft.steps()));

    /** Reviews a list, and calls {@code done} once. */
    void check(Draft draft, Consumer<Verdict> done);

    /**
     * The list that the comparisons have selected.
     *
     * @param values those of the transaction's keys that have a value
     * @param locked the records of the locked keys
     */
    record Draft(boolean isThen, List<Transaction.Step> steps, Map<Key, Found> values,
            Map<Key, RecordHeader> locked) {}

    /** The result of a review. */
    sealed interface Verdict {}

    /** Commit these steps, which correspond one by one to those of the draft. */
    record Approved(List<Transaction.Step> steps) implements Verdict {}

    /** Apply nothing. */
    record Rejected(Refused.Reason reason) implements Verdict {}
}
