package io.kadmos.service.policy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.record.PrefixUsage;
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
import io.kadmos.service.value.Representation;

/**
 * Applies the policies to the writes of one transaction, as {@link PolicyEnforcer} does to a single write. It runs
 * while the transaction holds all its keys, so the values that it sees are those that the commit replaces. Closing it
 * ends its claims on quotas. For one thread.
 */
public final class TransactionReview implements AutoCloseable {

    /** The copies for histories may use a sixteenth of the node's concurrent requests, and 4 MiB at a time. */
    private static final int SHARE_OF_IN_FLIGHT = 16;
    private static final int MAX_COPIED_BYTES = 4 << 20;

    private final PolicyEnforcer enforcer;
    private final PolicyEnforcer.Rules rules;
    private final Requester requester;
    private final Transaction transaction;
    private final List<Runnable> claims = new ArrayList<>();
    private final Set<Policy> histories = new HashSet<>();

    TransactionReview(PolicyEnforcer enforcer, PolicyEnforcer.Rules rules, Requester requester,
            Transaction transaction) {
        this.enforcer = enforcer;
        this.rules = rules;
        this.requester = requester;
        this.transaction = transaction;
    }

    /** Waits for eviction if the transaction will probably write to a cache, which it must not do under its locks. */
    public void prepare() {
        if (transaction.then().stream().anyMatch(step -> step instanceof Step.Put
                && Optional.ofNullable(enforcer.policies().of(step.key())).filter(Policy::isCache).isPresent())) {
            rules.caches().awaitSpace(requester, CacheWrites.MAX_WAIT);
        }
    }

    /** Returns the steps to commit. @throws Problem that names the step which a policy refuses */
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

    private Step adjusted(@Nullable Policy policy, Step.Put put, @Nullable Found present) throws IOException {
        if (policy != null && policy.isArchive()) {
            throw PolicyEnforcer.onlyReadAndDelete(policy);
        }
        if (policy != null && policy.isWriteOnce(put.key())) {
            if (put.timeToLive() != null || put.keepsExpiry()) {
                throw WriteOnce.violation(policy, "its keys cannot have a TTL");
            }
            if (present != null) {
                return sameBytes(policy, put, present);
            }
        }
        if (policy != null && policy.keepsHistory()) {
            rules.history().requireWritable(policy, put.key(), put.timeToLive());
        }
        if (policy != null && policy.isCache()) {
            rules.caches().awaitSpace(requester, Duration.ZERO);
        }
        return put.keepsExpiry() ? keepingExpiry(policy, put, present) : withNewExpiry(policy, put);
    }

    private static Step withNewExpiry(@Nullable Policy policy, Step.Put put) {
        if (policy == null) {
            return new Step.Put(put.key(), put.body(), put.timeToLive(), false);
        }
        boolean hasOwnTtl = put.timeToLive() != null;
        return new Step.Put(put.key(),
                policy.isCache()
                        ? CacheWrites.marked(put.body(), hasOwnTtl)
                        : put.body(),
                hasOwnTtl ? put.timeToLive() : policy.defaultTtl(), false);
    }

    private static Step keepingExpiry(@Nullable Policy policy, Step.Put put, @Nullable Found present) {
        if (present == null) {
            throw new Problem(Kind.UNSUITABLE_VALUE, "the key must exist to keep its expiry; compare it with"
                    + " \"ifMatch\" to run \"else\" instead");
        }
        Body marked = Representation.marked(put.body(),
                KeptExpiry.marksAfter(Marks.parse(present.contentType()), put.body().contentType()));
        if (policy != null && policy.isCache()) {
            return new Step.Put(put.key(), marked, null, true);
        }
        return Marks.parse(present.contentType()).hasCacheExpiry() ? withNewExpiry(policy, put) : put;
    }

    /** A value that has the right bytes is written again only to remove the expiry that a cache gave it. */
    private Step sameBytes(Policy policy, Step.Put put, Found present) {
        if (present.bytes() == put.body().value().length() && !Marks.parse(present.contentType()).isLock()) {
            try (var read = rules.store().read(requester, put.key(), Consistency.LINEARIZABLE)) {
                Body stored = read.get().filter(value -> value.version().equals(present.version()))
                        .orElseThrow(() -> Outcomes.notApplied(NotApplied.Reason.CONFLICT)).body();
                if (stored.value().equals(put.body().value())) {
                    return Marks.parse(stored.contentType()).hasCacheExpiry()
                            ? withNewExpiry(policy, put)
                            : new Step.Keep(put.key(), stored);
                }
            }
        }
        throw WriteOnce.violation(policy, "this key already has other content; use another key").with("etag",
                present.version().text());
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
                            () -> rules.quotas().claim(each.getKey(), each.getValue()))));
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
        replaced.values().forEach(found -> histories.add(Objects.requireNonNull(policies.of(found.key()))));
        saveAll(policies, replaced);
    }

    /** Each copy takes three round trips, so copying one value after another would outlast the deadline. */
    private void saveAll(Policies policies, Map<TransactionPart, Found> replaced) {
        int largest = replaced.values().stream().mapToInt(Found::bytes).max().orElse(0);
        int concurrency = Math.max(1,
                Math.min(MAX_COPIED_BYTES / (largest + 1), rules.maxInFlight() / SHARE_OF_IN_FLIGHT));
        Requester detached = requester.detached(requester.trace());
        AtomicReference<@Nullable Problem> failure = new AtomicReference<>();
        replaced.entrySet().stream().takeWhile(_ -> failure.get() == null)
                .gather(Gatherers.mapConcurrent(concurrency, each -> {
                    Key key = each.getValue().key();
                    try {
                        rules.history().save(Objects.requireNonNull(policies.of(key)), detached, key);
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
        if (transaction.keys().contains(rules.history().keyOfCopy(policy, present.key(), present.version()))) {
            throw new Problem(Kind.BAD_REQUEST, "a transaction must not name the copy that a history makes of a value"
                    + " that it replaces");
        }
        return present;
    }

    private static boolean isWrite(Step step) {
        return step instanceof Step.Put || step instanceof Step.Delete;
    }

    /** Keeps the histories within their sizes, after the transaction has committed. */
    public void committed(TransactionOutcome.Committed outcome) {
        close();
        for (TransactionOutcome.Result result : outcome.results()) {
            if (result instanceof TransactionOutcome.Result.Got(var key, var value)) {
                enforcer.wasRead(key, value);
            }
        }
        histories.forEach(rules.history().limit()::enforce);
    }

    @Override
    public void close() {
        claims.forEach(Runnable::run);
        claims.clear();
    }
}
