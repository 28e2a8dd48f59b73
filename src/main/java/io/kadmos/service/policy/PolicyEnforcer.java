package io.kadmos.service.policy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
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
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Refused;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.transaction.Transaction;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.api.PendingOperation;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.TransactionPart;
import io.kadmos.service.limits.CacheShare;
import io.kadmos.service.limits.GatewaySettings;
import io.kadmos.service.limits.Reserved;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.store.LargeValues;
import io.kadmos.service.store.Write;
import io.kadmos.service.value.FolderMarker;

/**
 * Applies the prefix policies. The services pass every client's read and write through it, so no front end can bypass a
 * policy. A key without a policy goes straight to the store. Thread-safe.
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
    private final int maxInFlight;
    private final Map<String, CacheReads> reads = new ConcurrentHashMap<>();
    private final Map<String, LongAdder> rejections = new ConcurrentHashMap<>();
    private volatile Policies policies = Policies.NONE;
    private volatile Supplier<Optional<String>> fileError = Optional::empty;

    /** The reads of one cache through this node since it started. */
    public record CacheReads(LongAdder hits, LongAdder misses) {}

    /** The state of the policies, which transactions share with single writes. */
    record Rules(KeyOperations store, CacheWrites caches, Quotas quotas, ValueHistory history, int maxInFlight) {}

    PolicyEnforcer(KeyOperations store, LargeValues large, Node node, CacheShare memory, GatewaySettings settings) {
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

    /** Applies a write once. @throws Problem if a policy forbids it */
    public WriteOutcome write(Write write) throws IOException {
        Policy policy = policies.of(write.key());
        return countingRejections(policy, () -> enforce(policy, write));
    }

    <T> T countingRejections(@Nullable Policy policy, TransactionPart.Check<T> check) throws IOException {
        try {
            return check.run();
        } catch (Problem problem) {
            if (policy != null && problem.kind() == Kind.QUOTA_EXCEEDED) {
                rejectionsOf(policy).increment();
            }
            throw problem;
        }
    }

    /** What applies the policies to one transaction. The caller must close it. */
    public TransactionReview reviewOf(Requester requester, Transaction transaction) {
        return new TransactionReview(this, new Rules(store, caches, quotas, history, maxInFlight), requester,
                transaction);
    }

    static Problem onlyReadAndDelete(Policy archive) {
        return new Problem(Kind.FORBIDDEN, "the prefix " + archive.prefix() + " holds a history, whose keys can only"
                + " be read and deleted");
    }

    private WriteOutcome enforce(@Nullable Policy policy, Write write) throws IOException {
        FormerCacheUpdate.Writer writer = each -> policy == null ? store.write(each) : write(policy, each);
        if (write.options().keepsExpiry() && write.change() instanceof Write.Put(var body)) {
            return enforce(policy, KeptExpiry.asUpdate(write, body));
        }
        if (write.options().keepsExpiry() && write.change() instanceof Write.Upload(var content)) {
            return new KeptExpiry(store).upload(write, content, policy != null && policy.isCache(), writer);
        }
        WriteOutcome outcome = write.change() instanceof Write.Apply update && write.kind() != Write.Kind.LOCK
                && (policy == null || !policy.isCache())
                        ? FormerCacheUpdate.write(write, update, writer)
                        : writer.write(write);
        if (outcome instanceof Refused(CheckedUpdate.Violation(var problem))) {
            throw problem;
        }
        return outcome;
    }

    private WriteOutcome write(Policy policy, Write write) throws IOException {
        boolean isLock = write.kind() == Write.Kind.LOCK;
        boolean isMarker = write.kind() == Write.Kind.MARKER;
        if (policy.keepsHistory() && !isLock && !isMarker) {
            return history.write(policy, write);
        }
        if (write.change() instanceof Write.Delete) {
            return store.write(write);
        }
        if (policy.isArchive()) {
            throw onlyReadAndDelete(policy);
        }
        if (policy.isWriteOnce(write.key()) && !isMarker) {
            if (write.options().timeToLive() != null || write.options().keepsExpiry()) {
                throw WriteOnce.violation(policy, "its keys cannot have a TTL");
            }
            return writeOnce.write(policy, policy.withDefaultTtl(write));
        }
        if (isLock && write.change() instanceof Write.Apply acquisition) {
            return policy.limitBytes() > 0 ? locks.acquire(policy, write, acquisition) : store.write(write);
        }
        Optional<FolderMarker> state = isMarker && write.change() instanceof Write.Put(var marker)
                ? FolderMarker.parse(marker.contentType())
                : Optional.empty();
        if (state.isPresent()) { // it protects files, so it must not expire; and a full quota must let them leave
            return state.get().role() == FolderMarker.Role.MOVE_SOURCE
                    ? store.write(write)
                    : quotas.write(policy, write);
        }
        return policy.isCache() ? caches.write(policy, write) : quotas.write(policy, policy.withDefaultTtl(write));
    }

    /** Starts a write. A policy takes several steps, so it gets a thread. */
    public PendingOperation<WriteOutcome> begin(Write write) {
        if (policies.of(write.key()) == null && !write.options().keepsExpiry()) {
            return store.begin(write);
        }
        Requester detached = write.requester().detached(write.requester().trace());
        CompletableFuture<WriteOutcome> result = CompletableFuture.supplyAsync(() -> {
            try {
                return write(new Write(detached, write.key(), write.kind(), write.options(), write.change()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }, Thread::startVirtualThread);
        return new PendingOperation<>(result, () -> PendingOperation.join(result), () -> {});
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

    /** Lets a get of a transaction count as a use of a cache entry. */
    void wasRead(Key key, Optional<Read.Value> found) {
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
        return Manifest.isIn(value) && CacheWrites.isMarked(value) ? memory.admitStream() : null;
    }

    /** Whether the cluster may evict a value at any time. */
    public boolean isEvictable(Key key, Read.Value value) {
        return cacheOf(key) != null && value.expiresAt() != null && CacheWrites.isMarked(value.body());
    }

    private @Nullable Policy cacheOf(Key key) {
        Policy policy = policies.of(key);
        return policy != null && policy.isCache() ? policy : null;
    }

    /** Checks a key that a copy or move would remove in passing. @throws Problem if it is write-once */
    public void requireReplaceable(Key key) {
        Policy policy = policies.of(key);
        if (policy != null && policy.isWriteOnce(key)) {
            throw WriteOnce.violation(policy, "a copy or move cannot replace its keys");
        }
    }
}
