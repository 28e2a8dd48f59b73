package io.kadmos.dht.register.transaction;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.TransactionKeys;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Applied;
import io.kadmos.dht.register.CommittedWrite;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.register.coordinator.write.TakeTransactionLock.Intent;
import io.kadmos.dht.register.transaction.Transaction.Comparison;
import io.kadmos.dht.register.transaction.Transaction.Step;
import io.kadmos.dht.register.transaction.TransactionOutcome.Aborted;
import io.kadmos.dht.register.transaction.TransactionOutcome.Committed;
import io.kadmos.dht.register.transaction.TransactionOutcome.FailedComparison;
import io.kadmos.dht.register.transaction.TransactionOutcome.Result;
import io.kadmos.dht.register.transaction.TransactionOutcome.TooLarge;

/**
 * The state of the keys that one attempt of a transaction has locked or read, and what the transaction makes of it. It
 * keeps only the values that a get can return within the limits. Pure.
 */
final class LockedKeys {

    /** Retries must be recognized for ten minutes. The rest is a margin for the clocks. */
    static final Duration RESULT_TTL = Duration.ofMinutes(11);

    private final Transaction transaction;
    private final Map<Key, RecordHeader> headers = new HashMap<>();
    private final Map<Key, Found> values = new HashMap<>();
    private final Map<Key, Body> bodies = new HashMap<>();
    private final Set<Key> onFullDisks = new HashSet<>();
    /** The bytes that are kept for the gets of {@code then} and of {@code otherwise}. */
    private final int[] keptBytes = new int[2];

    LockedKeys(Transaction transaction) {
        this.transaction = transaction;
    }

    /** What the transaction will do if it commits, or why it cannot. */
    sealed interface Plan {}

    /** The writes and the results. */
    record Ready(SequencedMap<Key, Optional<CommittedWrite>> keys, Committed outcome) implements Plan {

        boolean writes() {
            return keys.values().stream().anyMatch(Optional::isPresent);
        }
    }

    /** The transaction must end with this outcome. */
    record Impossible(TransactionOutcome outcome) implements Plan {}

    /** The keys to lock, with the most that may happen to each. */
    static SequencedMap<Key, Intent> intents(Transaction transaction) {
        SequencedMap<Key, Intent> intents = new LinkedHashMap<>();
        transaction.keys().forEach(key -> intents.put(key, Intent.READ));
        transaction.steps().filter(Step.Delete.class::isInstance)
                .forEach(step -> intents.put(step.key(), Intent.DELETE));
        transaction.steps().filter(Step.Put.class::isInstance).forEach(step -> intents.put(step.key(), Intent.PUT));
        if (transaction.retry() != null) {
            intents.put(TransactionKeys.ofResult(transaction.retry()), Intent.PUT);
        }
        return intents;
    }

    /** Records a key that is now locked. */
    void addLocked(Key key, ReplicaValue locked, boolean isFull) {
        headers.put(key, Objects.requireNonNull(locked.header()));
        if (isFull) {
            onFullDisks.add(key);
        }
        add(key, locked.read());
    }

    /** Records the value of a key. Only a locked key can be written. */
    void add(Key key, Read read) {
        read.value().ifPresent(value -> {
            Found found = Found.of(key, value);
            values.put(key, found);
            boolean isForThen = keep(found, transaction.then(), 0);
            boolean isForOtherwise = keep(found, transaction.otherwise(), 1);
            if (key.isInternal() || isForThen || isForOtherwise) {
                bodies.put(key, value.body());
            }
        });
    }

    private boolean keep(Found found, List<Step> steps, int list) {
        if (found.bytes() > Transaction.MAX_BYTES || !readsBeforeWriting(steps, found.key())) {
            return false;
        }
        keptBytes[list] += found.bytes();
        return keptBytes[list] <= Transaction.MAX_BYTES;
    }

    private static boolean readsBeforeWriting(List<Step> steps, Key key) {
        return steps.stream().filter(step -> step.key().equals(key)).findFirst().orElse(null) instanceof Step.Get;
    }

    /** The outcome if an earlier request with the transaction's retry ID has stored its result. */
    Optional<TransactionOutcome> earlierOutcome() {
        return Optional.ofNullable(transaction.retry()).map(TransactionKeys::ofResult).map(bodies::get)
                .map(stored -> TransactionCodec.readResult(transaction, stored));
    }

    List<FailedComparison> failedComparisons() {
        List<FailedComparison> failed = new ArrayList<>();
        for (int i = 0; i < transaction.comparisons().size(); i++) {
            Comparison comparison = transaction.comparisons().get(i);
            Optional<Found> current = Optional.ofNullable(values.get(comparison.key()));
            if (!comparison.holds(current)) {
                failed.add(new FailedComparison(i, comparison.key(), current.map(Found::version)));
            }
        }
        return failed;
    }

    /**
     * Whether a value has expired since it was locked, while another key is absent. The other key may have had the same
     * expiry and a later round, and no moment had only one of the two values.
     */
    boolean hasMixedExpiry(TrustedTime now) {
        return !values.keySet().containsAll(transaction.keys()) && values.values().stream()
                .anyMatch(found -> found.expiresAt() != null && now.hasCome(found.expiresAt().toEpochMilli()));
    }

    /** The list that the comparisons select. */
    Review.Draft draft() {
        boolean isThen = failedComparisons().isEmpty();
        return new Review.Draft(isThen, isThen ? transaction.then() : transaction.otherwise(), Map.copyOf(values),
                Collections.unmodifiableMap(headers));
    }

    /** Runs the steps that the review has approved, with the version and the time of the commit. */
    Plan plan(List<Step> steps, Version version, Optional<Instant> now) {
        if (steps.stream().anyMatch(step -> step instanceof Step.Put && onFullDisks.contains(step.key()))) {
            return new Impossible(new Aborted(NotApplied.Reason.STORAGE_FULL));
        }
        if (now.isEmpty() && (transaction.retry() != null
                || steps.stream().anyMatch(step -> step instanceof Step.Put put && put.timeToLive() != null))) {
            return new Impossible(new Aborted(NotApplied.Reason.CLOCK_SKEW));
        }
        SequencedMap<Key, Optional<CommittedWrite>> keys = new LinkedHashMap<>();
        intents(transaction).keySet().stream().filter(headers::containsKey)
                .forEach(key -> keys.put(key, Optional.empty()));
        List<FailedComparison> failed = failedComparisons();
        List<Result> results = new ArrayList<>();
        int bytes = transaction.bytes();
        for (Step step : steps) {
            CommittedWrite earlier = keys.getOrDefault(step.key(), Optional.empty()).orElse(null);
            if (step instanceof Step.Get) {
                bytes += length(step.key(), earlier);
                if (bytes > Transaction.MAX_BYTES
                        || (earlier == null && values.containsKey(step.key()) && !bodies.containsKey(step.key()))) {
                    return new Impossible(new TooLarge(failed.isEmpty(), results.size()));
                }
            }
            results.add(run(step, earlier, version, now, keys));
        }
        Committed outcome = new Committed(failed, results, false);
        if (transaction.retry() != null) {
            keys.put(TransactionKeys.ofResult(transaction.retry()), Optional.of(new CommittedWrite(version,
                    TransactionCodec.ofResult(transaction, outcome),
                    now.orElseThrow().plus(RESULT_TTL).toEpochMilli())));
        }
        return new Ready(keys, outcome);
    }

    private int length(Key key, @Nullable CommittedWrite earlier) {
        if (earlier != null) {
            return earlier.body() == null ? 0 : earlier.body().value().length();
        }
        return Optional.ofNullable(values.get(key)).map(Found::bytes).orElse(0);
    }

    private Result run(Step step, @Nullable CommittedWrite earlier, Version version, Optional<Instant> now,
            Map<Key, Optional<CommittedWrite>> writes) {
        Key key = step.key();
        return switch (step) {
            case Step.Get _ -> new Result.Got(key, earlier == null
                    ? Optional.ofNullable(values.get(key)).map(found -> new Read.Value(found.version(),
                            Objects.requireNonNull(bodies.get(key)), found.expiresAt()))
                    : Optional.ofNullable(earlier.body())
                            .map(body -> new Read.Value(version, body, earlier.effectOn(header(key)).expiresAt())));
            case Step.Put put -> {
                CommittedWrite write = new CommittedWrite(version, put.body(), expiry(put, header(key), now));
                writes.put(key, Optional.of(write));
                yield new Result.Stored(key, write.effectOn(header(key)));
            }
            case Step.Delete _ -> {
                CommittedWrite write = new CommittedWrite(version, null, RecordHeader.NEVER);
                writes.put(key, Optional.of(write));
                yield new Result.Deleted(key, write.effectOn(header(key)));
            }
            case Step.Keep(_, var body) -> {
                bodies.put(key, body);
                Found found = Objects.requireNonNull(values.get(key));
                yield new Result.Stored(key,
                        new Applied(found.version(), false, found.expiresAt(), OptionalLong.empty(), null));
            }
        };
    }

    private RecordHeader header(Key locked) {
        return Objects.requireNonNull(headers.get(locked));
    }

    private long expiry(Step.Put put, RecordHeader before, Optional<Instant> now) {
        if (put.keepsExpiry() && values.containsKey(put.key())) {
            return before.expiresAtMillis();
        }
        return put.timeToLive() == null ? RecordHeader.NEVER : now.orElseThrow().plus(put.timeToLive()).toEpochMilli();
    }
}
