package io.kadmos.http.transaction;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.transaction.Transaction;
import io.kadmos.dht.register.transaction.Transaction.Step;
import io.kadmos.dht.register.transaction.TransactionOutcome.Committed;
import io.kadmos.dht.register.transaction.TransactionOutcome.FailedComparison;
import io.kadmos.dht.register.transaction.TransactionOutcome.Result;

/**
 * Matches the stored outcome of a transaction with a retry. A retry has the same keys, but may have them in another
 * order, as when a client iterates over a hash map. If the result has no fingerprint, it may even have other
 * operations. A client reads results by position, so each position must get the result of its own key or none.
 * Immutable.
 */
record Replay(Transaction retry, Committed first) {

    private enum Action {
        GET, GET_AFTER_WRITE, PUT, DELETE
    }

    private record Operation(Key key, Action action) {}

    /**
     * One element for each operation of the retry's list, which is empty if the first request did not run that
     * operation. Each result is used once, so the response stays within the size limit of the first one.
     */
    List<Optional<Result>> results() {
        List<Result> unused = new ArrayList<>(first.results());
        List<Operation> ran = new ArrayList<>();
        Set<Key> written = new HashSet<>();
        for (Result result : unused) {
            ran.add(next(result.key(), action(result), written));
        }
        Set<Key> writtenSoFar = new HashSet<>();
        List<Optional<Result>> results = new ArrayList<>();
        for (Step step : first.failed().isEmpty() ? retry.then() : retry.otherwise()) {
            writtenSoFar.retainAll(written); // a write that never ran does not change what a get returns
            int index = ran.indexOf(next(step.key(), action(step), writtenSoFar));
            results.add(index < 0 ? Optional.empty() : Optional.of(unused.remove(index)));
            if (index >= 0) {
                ran.remove(index);
            }
        }
        return results;
    }

    /** The failed conditions, with their indexes in the retry. One that the retry lacks keeps its first index. */
    List<FailedComparison> failed() {
        Set<Integer> used = new HashSet<>();
        List<FailedComparison> failed = new ArrayList<>();
        for (FailedComparison stored : first.failed()) {
            int index = IntStream.range(0, retry.comparisons().size())
                    .filter(each -> !used.contains(each) && fails(retry.comparisons().get(each), stored)).findFirst()
                    .orElse(stored.index());
            used.add(index);
            failed.add(new FailedComparison(index, stored.key(), stored.current()));
        }
        failed.sort(Comparator.comparingInt(FailedComparison::index));
        return failed;
    }

    /** The stored version does not show whether a lease held, so a lease condition may be the one that failed. */
    private static boolean fails(Transaction.Comparison comparison, FailedComparison stored) {
        return comparison.key().equals(stored.key())
                && (comparison.lease() != null || !comparison.conditions().hold(stored.current()));
    }

    /** The next operation of a list that has written these keys. Adds the key of a write to them. */
    private static Operation next(Key key, Action action, Set<Key> written) {
        if (action != Action.GET) {
            written.add(key);
        }
        return new Operation(key, action == Action.GET && written.contains(key) ? Action.GET_AFTER_WRITE : action);
    }

    private static Action action(Result result) {
        return switch (result) {
            case Result.Got _ -> Action.GET;
            case Result.Stored _ -> Action.PUT;
            case Result.Deleted _ -> Action.DELETE;
        };
    }

    private static Action action(Step step) {
        if (step instanceof Step.Get) {
            return Action.GET;
        }
        return step instanceof Step.Delete ? Action.DELETE : Action.PUT;
    }
}
