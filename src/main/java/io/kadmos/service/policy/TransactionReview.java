package io.kadmos.service.policy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.record.PrefixUsage;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Expiry;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.dht.register.transaction.Review;
import io.kadmos.dht.register.transaction.Transaction;
import io.kadmos.dht.register.transaction.Transaction.Step;
import io.kadmos.dht.register.transaction.TransactionOutcome;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.TransactionPart;
import io.kadmos.service.policy.WriteRules.NewBytes;
import io.kadmos.service.policy.WriteRules.Present;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.value.Representation;

/**
 * Applies the {@link WriteRules} to the writes of one transaction, as {@link PolicyEnforcer} does to a single write. It
 * runs while the transaction holds the keys that it writes, so the values that it sees are those that the commit
 * replaces. Closing it ends its claims on quotas. For one thread.
 */
public final class TransactionReview implements AutoCloseable {

    /** The copies for histories may use a sixteenth of the node's concurrent requests, and 4 MiB at a time. */
    private static final int SHARE_OF_IN_FLIGHT = 16;
    private static final int MAX_COPIED_BYTES = 4 << 20;

    private final PolicyEnforcer enforcer;
    private final KeyOperations store;
    private final CacheWrites caches;
    private final Quotas quotas;
    private final ValueHistory history;
    private final int maxInFlight;
    private final Requester requester;
    private final Transaction transaction;
    private final List<Runnable> claims = new ArrayList<>();
    /** The values that the latest attempt has copied, with their policies. */
    private final Map<Found, Policy> archived = new HashMap<>();

    TransactionReview(PolicyEnforcer enforcer, KeyOperations store, CacheWrites caches, Quotas quotas,
            ValueHistory history, int maxInFlight, Requester requester, Transaction transaction) {
        this.enforcer = enforcer;
        this.store = store;
        this.caches = caches;
        this.quotas = quotas;
        this.history = history;
        this.maxInFlight = maxInFlight;
        this.requester = requester;
        this.transaction = transaction;
    }

    /** Waits for eviction if the transaction will probably write to a cache, which it must not do under its locks. */
    public void prepare() {
        if (transaction.then().stream().anyMatch(step -> step instanceof Step.Put
                && Optional.ofNullable(enforcer.policies().of(step.key())).filter(Policy::isCache).isPresent())) {
            caches.awaitSpace(requester, CacheWrites.MAX_WAIT);
        }
    }

    /**
     * Returns the steps to commit.
     *
     * @throws Problem that names the step which a policy refuses
     */
    public List<Step> review(Review.Draft draft) throws IOException {
        close(); // an earlier attempt was aborted
        Policies policies = enforcer.policies();
        List<Step> steps = new ArrayList<>();
        for (Step step : draft.steps()) {
            steps.add(TransactionPart.ofStep(draft.isThen(), steps.size())
                    .check(() -> step instanceof Step.Put put
                            ? adjusted(policies.of(put.key()), put, draft.values().get(put.key()))
                            : step));
        }
        claimQuotas(policies, steps, draft);
        archive(policies, steps, draft);
        return steps;
    }

    private Step adjusted(@Nullable Policy policy, Step.Put put, @Nullable Found found) {
        WriteRules rules = WriteRules.of(policy, put);
        rules.requireAllowed();
        if (policy != null && policy.keepsHistory()) {
            history.requireShortKey(policy, put.key());
        }
        if (policy != null && policy.isCache()) {
            caches.awaitSpace(requester, Duration.ZERO);
        }
        Optional<Body> same = found != null && rules.isWriteOnce() ? readIfSame(put, found) : Optional.empty();
        Present present = found == null
                ? null
                : new Present(Marks.parse(found.contentType()), found.version(),
                        same.isPresent() ? NewBytes.SAME : NewBytes.OTHER);
        return switch (rules.decide(Marks.parse(put.body().contentType()), present)) {
            case WriteRules.Refuse(var problem) -> throw problem;
            case WriteRules.Unchanged() -> new Step.Keep(put.key(), same.orElseThrow());
            case WriteRules.Store(var marks, var expiry) -> storing(put.key(), put.body(), marks, expiry);
            case WriteRules.Rewrite(var marks, var expiry) -> storing(put.key(), same.orElseThrow(), marks, expiry);
        };
    }

    private static Step storing(Key key, Body body, Marks marks, Expiry expiry) {
        return new Step.Put(key, Representation.marked(body, marks), expiry.timeToLive(), expiry.isKept());
    }

    /** The present value, if it has the bytes of the put. */
    private Optional<Body> readIfSame(Step.Put put, Found present) {
        if (present.bytes() != put.body().value().length()) {
            return Optional.empty();
        }
        try (var read = store.readLocked(requester, put.key())) {
            Body stored = read.get().filter(value -> value.version().equals(present.version()))
                    .orElseThrow(() -> Outcomes.notApplied(NotApplied.Reason.CONFLICT)).body();
            return Optional.of(stored).filter(body -> body.value().equals(put.body().value()));
        }
    }

    /** A quota judges the net growth of its prefix, so that a move between two of its keys fits into a full one. */
    private void claimQuotas(Policies policies, List<Step> steps, Review.Draft draft) throws IOException {
        Map<Policy, Long> growth = new TreeMap<>(Comparator.comparing(Policy::prefix));
        Map<Policy, Integer> lastGrowing = new HashMap<>();
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            Policy policy = policies.of(step.key());
            if (policy != null && policy.quotaBytes() > 0 && isWrite(step)) {
                Found present = draft.values().get(step.key());
                long bytes = (step instanceof Step.Put put ? Quotas.size(put.key(), put.body()) : 0)
                        - (present == null ? 0 : PrefixUsage.bytesOf(step.key(), present.bytes()));
                growth.merge(policy, bytes, Long::sum);
                if (bytes > 0) {
                    lastGrowing.put(policy, i);
                }
            }
        }
        for (Map.Entry<Policy, Long> each : growth.entrySet()) {
            claims.add(TransactionPart.ofStep(draft.isThen(), lastGrowing.getOrDefault(each.getKey(), 0))
                    .check(() -> enforcer.countingRejections(each.getKey(),
                            () -> quotas.claim(each.getKey(), each.getValue()))));
        }
    }

    /** Copies the values that will be replaced. That comes last, because it is the only step that stores anything. */
    private void archive(Policies policies, List<Step> steps, Review.Draft draft) throws IOException {
        Map<TransactionPart, Found> replaced = new LinkedHashMap<>();
        for (int i = 0; i < steps.size(); i++) {
            Found present = draft.values().get(steps.get(i).key());
            Policy policy = policies.of(steps.get(i).key());
            if (isWrite(steps.get(i)) && present != null && !Marks.parse(present.contentType()).isLock()
                    && policy != null && policy.keepsHistory()) {
                TransactionPart part = TransactionPart.ofStep(draft.isThen(), i);
                replaced.put(part, part.check(() -> archivable(policy, present)));
            }
        }
        archived.clear();
        replaced.values().forEach(found -> archived.put(found, Objects.requireNonNull(policies.of(found.key()))));
        saveAll(policies, replaced, draft);
    }

    /** Each copy takes three round trips, so copying one value after another would outlast the deadline. */
    private void saveAll(Policies policies, Map<TransactionPart, Found> replaced, Review.Draft draft) {
        int largest = replaced.values().stream().mapToInt(Found::bytes).max().orElse(0);
        int concurrency = Math.max(1,
                Math.min(MAX_COPIED_BYTES / (largest + 1), maxInFlight / SHARE_OF_IN_FLIGHT));
        Requester detached = requester.detached(requester.trace());
        AtomicReference<@Nullable Problem> failure = new AtomicReference<>();
        replaced.entrySet().stream().takeWhile(_ -> failure.get() == null)
                .gather(Gatherers.mapConcurrent(concurrency, each -> {
                    Key key = each.getValue().key();
                    try {
                        history.save(Objects.requireNonNull(policies.of(key)), detached, key,
                                Objects.requireNonNull(draft.locked().get(key)).history());
                    } catch (Problem problem) { // throwing it would interrupt the other copies
                        failure.compareAndSet(null, each.getKey().blame(problem));
                    }
                    return key;
                })).forEach(_ -> {});
        Problem first = failure.get();
        if (first != null) {
            throw first;
        }
    }

    /** The copy of a large value takes longer than a transaction may hold its keys, and so would a wait for itself. */
    private Found archivable(Policy policy, Found present) {
        if (present.bytes() > Body.MAX_VALUE_BYTES) {
            throw new Problem(Kind.VALUE_TOO_LARGE, "the prefix " + policy.prefix() + " keeps a history, where a"
                    + " transaction can replace or delete a value of at most " + Body.MAX_VALUE_BYTES + " bytes; use a"
                    + " single write").with("limit", Body.MAX_VALUE_BYTES);
        }
        if (transaction.keys().contains(history.keyOfCopy(policy, present.key(), present.version()))) {
            throw new Problem(Kind.BAD_REQUEST, "a transaction must not name the copy that a history makes of a value"
                    + " that it replaces");
        }
        return present;
    }

    private static boolean isWrite(Step step) {
        return step instanceof Step.Put || step instanceof Step.Delete;
    }

    /** Records the deletions and keeps the histories within their sizes, after the transaction has committed. */
    public void committed(TransactionOutcome.Committed outcome) {
        close();
        Map<Key, Version> deletions = new HashMap<>();
        for (TransactionOutcome.Result result : outcome.results()) {
            switch (result) {
                case TransactionOutcome.Result.Got(var key, var value) -> enforcer.wasRead(key, value);
                case TransactionOutcome.Result.Deleted(var key, var applied) -> deletions.put(key, applied.version());
                case TransactionOutcome.Result.Stored(var key, _) -> deletions.remove(key);
            }
        }
        List<DeletionRecord> records = new ArrayList<>();
        archived.forEach((found, policy) -> {
            Version deletion = deletions.get(found.key());
            if (deletion != null && !outcome.isReplay()) {
                records.add(history.recordDeletion(policy, found.key(), found.version(), deletion));
            }
        });
        DeletionRecord.await(records);
        archived.values().stream().distinct().forEach(history.limit()::enforce);
    }

    @Override
    public void close() {
        claims.forEach(Runnable::run);
        claims.clear();
    }
}
