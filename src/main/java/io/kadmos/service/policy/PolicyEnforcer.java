package io.kadmos.service.policy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Refused;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.transaction.Transaction;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.api.PendingOperation;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.TransactionPart;
import io.kadmos.service.limits.CacheShare;
import io.kadmos.service.limits.GatewaySettings;
import io.kadmos.service.limits.Reserved;
import io.kadmos.service.policy.WriteRules.NewBytes;
import io.kadmos.service.policy.WriteRules.Present;
import io.kadmos.service.store.ClientWrite;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.store.LargeValues;
import io.kadmos.service.store.ReadThenWrite;
import io.kadmos.service.value.Representation;

/**
 * Applies the prefix policies, as {@link WriteRules} decides them. The services pass the reads and writes of clients
 * through it, so no front end can bypass a policy; {@link ClientWrite.Kind} names the exceptions. Thread-safe.
 */
@Component
public final class PolicyEnforcer {

    private final KeyOperations store;
    private final Node node;
    private final CacheShare memory;
    private final CacheWrites caches;
    private final Quotas quotas;
    private final LockAllowance locks;
    private final WriteOnce writeOnce;
    private final ValueHistory history;
    private final HistoryGaps gaps;
    private final int maxInFlight;
    private final Map<String, CacheReads> reads = new ConcurrentHashMap<>();
    private final Map<String, LongAdder> rejections = new ConcurrentHashMap<>();
    private volatile Policies policies = Policies.NONE;
    private volatile Supplier<Optional<String>> fileError = Optional::empty;
    private volatile Runnable refresh = () -> {
        throw new IllegalStateException("refreshWith must be called before the first write");
    };

    /** The reads of one cache through this node since it started. */
    public record CacheReads(LongAdder hits, LongAdder misses) {}

    PolicyEnforcer(KeyOperations store, LargeValues large, Node node, CacheShare memory, GatewaySettings settings,
            HistoryGaps gaps) {
        this.gaps = gaps;
        this.store = store;
        this.node = node;
        this.memory = memory;
        this.caches = new CacheWrites(store, memory);
        this.quotas = new Quotas(store);
        this.locks = new LockAllowance(store, quotas);
        this.writeOnce = new WriteOnce(store, large, quotas);
        this.history = new ValueHistory(store, large, new HistoryLimit(store), settings.maxKeyBytes());
        this.maxInFlight = settings.maxInFlight();
    }

    /** Puts policies in force. Caches must leave the given share of each node's capacity free. */
    public void replace(Policies next, double cacheReserve) {
        node.replacePrefixRules(next.rules(cacheReserve));
        policies = next;
    }

    /** Sets what waits until every successful change of the policies is in force. */
    public void refreshWith(Runnable awaitChanges) {
        refresh = awaitChanges;
    }

    public void reportFileErrors(Supplier<Optional<String>> source) {
        fileError = source;
    }

    /** Why the policies file is not in force, if it has changed and is invalid. */
    public Optional<String> fileError() {
        return fileError.get();
    }

    public Policies policies() {
        return policies;
    }

    /** The writes through this node that a quota has rejected since the node started. */
    public LongAdder rejectionsOf(Policy quota) {
        return rejections.computeIfAbsent(quota.prefix(), _ -> new LongAdder());
    }

    public CacheReads readsOf(Policy cache) {
        return reads.computeIfAbsent(cache.prefix(), _ -> new CacheReads(new LongAdder(), new LongAdder()));
    }

    /**
     * Applies a write once.
     *
     * @throws Problem if a policy forbids it
     */
    public WriteOutcome write(ClientWrite write) throws IOException {
        Policy policy = policies.of(write.key());
        return countingRejections(policy, () -> enforce(policy, whileInForce(policy, write)));
    }

    /**
     * The policy of a write may be replaced while the write waits for capacity. That of an upload is applied before its
     * first byte, and may have been replaced by its last.
     */
    private ClientWrite whileInForce(@Nullable Policy policy, ClientWrite write) {
        if (!(write.change() instanceof ClientWrite.Upload(var content))) {
            return write.by(write.requester().alsoChecking(() -> {
                if (!Objects.equals(policy, policies.of(write.key()))) {
                    throw Outcomes.notApplied(NotApplied.Reason.CONFLICT)
                            .withDetail("the policy of the key has changed while the write waited; retry");
                }
            }));
        }
        return write.with(CheckedUpload.of(content, (_, isComplete) -> {
            if (isComplete) {
                refresh.run();
                if (!Objects.equals(policy, policies.of(write.key()))) {
                    throw Outcomes.notApplied(NotApplied.Reason.UPLOAD_CLOSED)
                            .withDetail("the policy of the key has changed during the upload; send the value again");
                }
            }
        }));
    }

    <T> T countingRejections(@Nullable Policy policy, TransactionPart.Check<T> check) throws IOException {
        try {
            return check.run();
        } catch (Problem problem) {
            if (policy != null && problem.kind() == Kind.QUOTA_EXCEEDED) {
                rejectionsOf(policy).increment();
                store.quotaRefused(policy.prefix());
            }
            throw problem;
        }
    }

    /** What applies the policies to one transaction. The caller must close it. */
    public TransactionReview reviewOf(Requester requester, Transaction transaction) {
        return new TransactionReview(this, store, caches, quotas, history, maxInFlight, requester, transaction);
    }

    private WriteOutcome enforce(@Nullable Policy policy, ClientWrite write) throws IOException {
        WriteRules rules = WriteRules.of(policy, write);
        if (rules.keepsExpiry() && write.change() instanceof ClientWrite.Upload) {
            return uploadKeepingExpiry(rules, write);
        }
        rules.requireAllowed();
        if (policy != null && rules.isWriteOnce()) {
            return writeOnce.write(policy, rules, write);
        }
        WriteOutcome outcome = pass(rules, switch (write.change()) {
            case ClientWrite.Put(var body) when rules.keepsExpiry() ->
                DecidedWrites.update(rules, write, _ -> new Mutation.Next.Value(body));
            case ClientWrite.Put _, ClientWrite.Upload _ -> DecidedWrites.put(rules, write, null);
            case ClientWrite.Apply(var function) -> DecidedWrites.update(rules, write, function);
            case ClientWrite.Delete() -> write;
        });
        if (outcome instanceof Refused(CheckedUpdate.Violation(var problem))) {
            throw problem;
        }
        return outcome;
    }

    /** The marks of an upload are fixed before its commit, so it requires the key to be unchanged meanwhile. */
    private WriteOutcome uploadKeepingExpiry(WriteRules rules, ClientWrite write) throws IOException {
        WriteOutcome earlier = store.idempotency().skipIfRepeated(write);
        if (earlier != null) {
            return earlier;
        }
        rules.requireAllowed();
        Conditions conditions = write.options().conditions();
        return new ReadThenWrite(store, 1).run(write.requester(), write.key(), conditions, found -> {
            ClientWrite decided = found.filter(value -> conditions.hold(Optional.of(value.version())))
                    .map(value -> new Present(Representation.of(value.body()).marks(), value.version(), NewBytes.OTHER))
                    .map(present -> DecidedWrites.put(rules, write, present)).orElse(write);
            return unchanged -> pass(rules, decided.with(unchanged));
        });
    }

    /** Sends a decided write through its gate to the store. */
    private WriteOutcome pass(WriteRules rules, ClientWrite write) throws IOException {
        Policy policy = rules.policy();
        return policy == null ? store.write(write) : switch (rules.gate()) {
            case NONE -> store.write(write);
            case HISTORY -> history.write(policy, write);
            case LOCK_ALLOWANCE -> locks.acquire(policy, write);
            case CACHE -> caches.write(write);
            case QUOTA -> quotas.write(policy, write);
        };
    }

    /** Starts a write. A policy or a kept expiry takes several steps, so such a write gets a thread. */
    public PendingOperation<WriteOutcome> begin(ClientWrite write) {
        if (policies.of(write.key()) == null && !write.options().keepsExpiry()) {
            return store.begin(whileInForce(null, write));
        }
        Requester detached = write.requester().detached(write.requester().trace());
        CompletableFuture<WriteOutcome> result = CompletableFuture.supplyAsync(() -> {
            try {
                return write(write.by(detached));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }, Thread::startVirtualThread);
        return new PendingOperation<>(result, () -> PendingOperation.join(result), () -> {});
    }

    /**
     * Runs the write of an import. No policy refuses it, but a history keeps the value that it replaces.
     *
     * @param isRepeatable whether the write can run again, after another one has come between
     */
    public WriteOutcome restore(Requester requester, Key key, ConditionalWrite write, boolean isRepeatable)
            throws IOException {
        Policy policy = policies.of(key);
        return policy == null || !policy.keepsHistory()
                ? write.apply(Conditions.NONE)
                : history.replace(policy, requester, key, write, isRepeatable);
    }

    /** What records one import in the histories of its keys. */
    public HistoryGaps.Restore beginRestore() {
        return gaps.new Restore(this::policies);
    }

    /** The prefix below which the replaced values of a key are kept, if a policy keeps them. */
    public Optional<String> historyOf(Key key) {
        Policy policy = policies.of(key);
        return policy == null || !policy.keepsHistory() ? Optional.empty() : Optional.of(history.folder(policy, key));
    }

    /** Reads a key for a client. */
    public Reserved<Optional<Read.Value>> read(Requester requester, Key key, Consistency consistency) {
        Policy cache = cacheOf(key);
        if (cache == null) {
            return store.read(requester, key, consistency);
        }
        Reserved<Optional<Read.Value>> found = store.readFromCache(requester, key, consistency, memory.values());
        var _ = counted(cache, found.get());
        return found;
    }

    /** Like {@link KeyOperations#beginRead}, for a client. */
    public PendingOperation<Optional<Read.Value>> beginRead(Requester requester, Key key, CompletableFuture<?> next) {
        Policy cache = cacheOf(key);
        return cache == null
                ? store.beginRead(requester, key, null, next)
                : store.beginRead(requester, key, memory.values(), next).map(found -> counted(cache, found));
    }

    private Optional<Read.Value> counted(Policy cache, Optional<Read.Value> found) {
        (found.isPresent() ? readsOf(cache).hits : readsOf(cache).misses).increment();
        return found;
    }

    /** Lets a get of a transaction, or a value in a listing, count as a use of a cache entry. */
    public void wasRead(Key key, Optional<Read.Value> found) {
        Policy cache = cacheOf(key);
        if (cache != null) {
            store.markRead(key);
            var _ = counted(cache, found);
        }
    }

    /** Waits until the body of a put may be read; null if the key is not in a cache. */
    public @Nullable Reserved<Boolean> admitBody(Key key, long length) {
        return cacheOf(key) == null ? null : memory.admitBody(length);
    }

    /** Waits until a value may be downloaded; null unless it is a large cache entry. */
    public @Nullable Reserved<Boolean> admitDownload(Body value) {
        return Manifest.isIn(value) && isCacheEntry(value) ? memory.admitStream() : null;
    }

    /** Whether the cluster may evict a value at any time. */
    public boolean isEvictable(Key key, Read.Value value) {
        return cacheOf(key) != null && value.expiresAt() != null && isCacheEntry(value.body());
    }

    private static boolean isCacheEntry(Body value) {
        return Representation.of(value).marks().isCacheEntry();
    }

    private @Nullable Policy cacheOf(Key key) {
        Policy policy = policies.of(key);
        return policy != null && policy.isCache() ? policy : null;
    }

    /**
     * Checks a key that a copy or move would remove in passing.
     *
     * @throws Problem if it is write-once
     */
    public void requireReplaceable(Key key) {
        Policy policy = policies.of(key);
        if (policy != null && policy.isWriteOnce(key)) {
            throw WriteRules.writeOnce(policy, "a copy or move cannot replace its keys");
        }
    }
}
