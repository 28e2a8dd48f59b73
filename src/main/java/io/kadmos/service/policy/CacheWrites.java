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

/** Marks the values of a cache as evictable, and keeps them out of the cache reserve (protocol.md P3). Thread-safe. */
record CacheWrites(KeyOperations store, CacheShare memory) {

    /** A write waits for eviction, because Gradle stops using a cache after one error. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);
    private static final Duration POLL = Duration.ofMillis(200);

    WriteOutcome write(Write write) throws IOException {
        awaitSpace(write.requester());
        return switch (write.change()) {
            case Write.Put(var body) -> store.write(write.with(new Write.Put(marked(body))));
            case Write.Upload(var content) -> {
                try (var _ = memory.admitStream()) {
                    yield store.write(write.with(CheckedUpload.of(content, marked(content.contentType()),
                            _ -> awaitSpace(write.requester()))));
                }
            }
            case Write.Apply update -> store
                    .write(write
                            .with(CheckedUpdate.of(update, (present, next) -> present == null ? marked(next) : next)));
            case Write.Delete _ -> throw new IllegalArgumentException("a delete must not wait for space");
        };
    }

    private static Body marked(Body body) {
        return new Body(marked(body.contentType()), body.contentEncoding(), body.value());
    }

    private static String marked(String contentType) {
        int most = Body.MAX_CONTENT_TYPE - Marks.CACHE.length();
        if (contentType.length() > most) {
            throw new Problem(Kind.BAD_REQUEST, "in a cache, Content-Type must be at most " + most + " bytes");
        }
        return contentType + Marks.CACHE;
    }

    private void awaitSpace(Requester requester) {
        long startNanos = System.nanoTime();
        while (store.usage().isInReserve()) {
            if (System.nanoTime() - startNanos > MAX_WAIT.toNanos() || Thread.currentThread().isInterrupted()) {
                throw Outcomes.notApplied(NotApplied.Reason.STORAGE_FULL).withDetail("a node's remaining disk space is"
                        + " reserved for keys outside caches (kadmos.storage.cache-reserve); add disk space");
            }
            LockSupport.parkNanos(POLL.toNanos());
            requester.progress().run();
        }
    }
}
