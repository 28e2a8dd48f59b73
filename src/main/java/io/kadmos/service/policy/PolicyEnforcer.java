package io.kadmos.service.policy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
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
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Refused;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.api.PendingOperation;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.limits.CacheShare;
import io.kadmos.service.limits.GatewaySettings;
import io.kadmos.service.limits.Reserved;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.store.LargeValues;
import io.kadmos.service.store.Write;
import io.kadmos.service.value.Representation;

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
    private final WriteOnce writeOnce;
    private final ValueHistory history;
    private final Map<String, CacheReads> reads = new ConcurrentHashMap<>();
    private volatile Policies policies = Policies.NONE;
    private volatile Supplier<Optional<String>> fileError = Optional::empty;

    /** The reads of one cache through this node since it started. */
    public record CacheReads(LongAdder hits, LongAdder misses) {}

    PolicyEnforcer(KeyOperations store, LargeValues large, Node node, CacheShare memory, GatewaySettings settings) {
        this.store = store;
        this.node = node;
        this.memory = memory;
        this.caches = new CacheWrites(store, memory);
        this.quotas = new Quotas(store);
        this.writeOnce = new WriteOnce(store, large, quotas);
        this.history = new ValueHistory(store, large, settings.maxKeyBytes());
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

    public CacheReads readsOf(Policy cache) {
        return reads.computeIfAbsent(cache.prefix(), _ -> new CacheReads(new LongAdder(), new LongAdder()));
    }

    /** Applies a write once. @throws Problem if a policy forbids it */
    public WriteOutcome write(Write write) throws IOException {
        Policy policy = policies.of(write.key());
        WriteOutcome outcome = policy == null ? store.write(write) : write(policy, write);
        if (outcome instanceof Refused(CheckedUpdate.Violation(var problem))) {
            throw problem;
        }
        return outcome;
    }

    private WriteOutcome write(Policy policy, Write write) throws IOException {
        boolean isLock = write.kind().equals(Write.LOCK);
        if (!isLock && policy.historyOf(write.key()).isPresent()) {
            return history.write(policy, write);
        }
        if (write.change() instanceof Write.Delete) {
            return store.write(write);
        }
        if (policy.isArchive()) {
            throw new Problem(Kind.FORBIDDEN, "the prefix " + policy.prefix() + " holds a history, whose keys can only"
                    + " be read and deleted");
        }
        WriteOptions options = write.options();
        Write expiring = options.timeToLive() != null
                ? write
                : new Write(write.requester(), write.key(), write.kind(),
                        new WriteOptions(options.conditions(), options.idempotencyKey(), policy.defaultTtl()),
                        write.change());
        if (policy.isWriteOnce(write.key())) {
            if (options.timeToLive() != null) {
                throw WriteOnce.violation(policy, "its keys cannot have a TTL");
            }
            return writeOnce.write(policy, expiring);
        }
        if (isLock) {
            return store.write(write);
        }
        return policy.isCache() ? caches.write(expiring) : quotas.write(policy, expiring);
    }

    /** Starts a write when {@code turn} completes. A policy takes several steps, so it gets a thread. */
    public PendingOperation<WriteOutcome> begin(Write write, CompletableFuture<?> turn) {
        if (policies.of(write.key()) == null) {
            return store.begin(write, turn);
        }
        Requester detached = write.requester().detached(write.requester().trace());
        CompletableFuture<WriteOutcome> result = turn.thenApplyAsync(_ -> {
            try {
                return write(new Write(detached, write.key(), write.kind(), write.options(), write.change()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }, Thread::startVirtualThread);
        return new PendingOperation<>(result, () -> {
            try {
                return result.join(); // each step has a timeout
            } catch (CompletionException e) {
                throw e.getCause() instanceof Problem problem ? problem : e;
            }
        }, () -> {});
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
    public PendingOperation<Optional<Read.Value>> beginRead(Requester requester, Key key, CompletableFuture<?> turn,
            CompletableFuture<?> next) {
        Policy cache = cacheOf(key);
        return cache == null
                ? store.beginRead(requester, key, null, turn, next)
                : store.beginRead(requester, key, memory.values(), turn, next).map(found -> counted(cache, found));
    }

    private Optional<Read.Value> counted(Policy cache, Optional<Read.Value> found) {
        (found.isPresent() ? readsOf(cache).hits : readsOf(cache).misses).increment();
        return found;
    }

    /** Waits until the body of a put may be read; null if the key is not in a cache. */
    public @Nullable Reserved<Boolean> admitBody(Key key, long length) {
        return cacheOf(key) == null ? null : memory.admitBody(length);
    }

    /** Waits until a value may be downloaded; null unless it is a large cache entry. */
    public @Nullable Reserved<Boolean> admitDownload(Body value) {
        return Manifest.isIn(value) && isMarked(value) ? memory.admitStream() : null;
    }

    /** Whether the cluster may evict a value at any time. */
    public boolean isEvictable(Key key, Read.Value value) {
        return cacheOf(key) != null && value.expiresAt() != null && isMarked(value.body());
    }

    private static boolean isMarked(Body value) {
        return Representation.of(value).storedType().endsWith(Marks.CACHE);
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
