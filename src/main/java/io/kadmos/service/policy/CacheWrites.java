package io.kadmos.service.policy;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.api.Requester;
import io.kadmos.service.limits.CacheShare;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.store.Write;
import io.kadmos.service.value.Representation;

/** Marks the values of a cache as evictable, and keeps them out of the cache reserve (protocol.md P3). Thread-safe. */
record CacheWrites(KeyOperations store, CacheShare memory) {

    /** A write waits for eviction, because Gradle stops using a cache after one error. */
    static final Duration MAX_WAIT = Duration.ofSeconds(20);
    private static final Duration POLL = Duration.ofMillis(200);

    WriteOutcome write(Policy cache, Write requested) throws IOException {
        boolean hasOwnTtl = requested.options().timeToLive() != null;
        Write write = cache.withDefaultTtl(requested);
        awaitSpace(write.requester(), MAX_WAIT);
        return switch (write.change()) {
            case Write.Put(var body) -> store.write(write.with(new Write.Put(marked(body, hasOwnTtl))));
            case Write.Upload(var content) -> {
                try (var _ = memory.admitStream()) {
                    String type = write.options().keepsExpiry() // it already has the mark of the value it replaces
                            ? content.contentType()
                            : marked(Marks.parse(content.contentType()), hasOwnTtl).stored();
                    yield store.write(write.with(CheckedUpload.of(content, type,
                            (_, _) -> awaitSpace(write.requester(), MAX_WAIT))));
                }
            }
            case Write.Apply update -> store.write(write.with(CheckedUpdate.of(update, (present, next) -> {
                if (present != null && Marks.isLock(present) && next.value().length() > present.value().length()) {
                    throw LockAllowance.exceeded(cache, "an update must not enlarge a lock");
                }
                boolean setsExpiry = present == null || (isMarked(present) && !update.keepsExpiry());
                return setsExpiry ? marked(next, hasOwnTtl) : next;
            })));
            case Write.Delete _ -> throw new IllegalArgumentException("a delete must not wait for space");
        };
    }

    static boolean isMarked(Body value) {
        return Representation.of(value).marks().isCacheEntry();
    }

    static Body marked(Body body, boolean hasOwnTtl) {
        return Representation.marked(body, marked(Representation.of(body).marks(), hasOwnTtl));
    }

    static Marks marked(Marks requested, boolean hasOwnTtl) {
        Marks marked = requested.asCacheEntry(new Marks.CacheEntry(hasOwnTtl));
        if (!marked.fits()) {
            throw new Problem(Kind.BAD_REQUEST, "in a cache, Content-Type must be at most "
                    + marked.maxMediaTypeLength() + " bytes");
        }
        return marked;
    }

    void awaitSpace(Requester requester, Duration limit) {
        long startNanos = System.nanoTime();
        while (store.usage().isInReserve()) {
            if (System.nanoTime() - startNanos >= limit.toNanos() || Thread.currentThread().isInterrupted()) {
                throw Outcomes.notApplied(NotApplied.Reason.STORAGE_FULL).withDetail("a node's remaining disk space is"
                        + " reserved for keys outside caches (kadmos.storage.cache-reserve); add disk space");
            }
            LockSupport.parkNanos(POLL.toNanos());
            requester.progress().run();
        }
    }
}
