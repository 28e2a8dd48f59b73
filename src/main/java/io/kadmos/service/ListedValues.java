package io.kadmos.service;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.dht.register.Read;
import io.kadmos.problem.Problem;
import io.kadmos.service.api.PendingOperation;
import io.kadmos.service.api.Queueing;
import io.kadmos.service.api.Requester;
import io.kadmos.service.limits.Cost;

/**
 * Delivers the values of listed keys in order. It reads those that did not come with the listing, several at a time.
 * Thread-safe; blocks.
 */
@Component
public record ListedValues(KeyValueService service) {

    /** A listing omits larger values, because it buffers up to 16 per client. */
    public static final int MAX_VALUE_BYTES = RangePage.MAX_VALUE_BYTES;

    private static final int CONCURRENT_READS = 16;
    private static final CompletableFuture<?> NOW = CompletableFuture.completedFuture(true);

    /** Receives the keys. */
    @FunctionalInterface
    public interface Sink {

        /**
         * Receives the state of a key, which may be newer than the listing.
         *
         * @param value null if it is too large, or cannot be read now
         */
        void accept(Found found, @Nullable Body value) throws IOException;
    }

    /** A key whose read has started, unless its value is too large or came with the listing. */
    private record Reading(Found listed, @Nullable PendingOperation<Optional<Read.Value>> read,
            CompletableFuture<Boolean> isNext) {}

    /**
     * Delivers the keys that still exist.
     *
     * @throws Problem if the client has lost its permission
     */
    public void read(Requester requester, List<Found> keys, Sink sink) throws IOException {
        Requester reader = keys.size() > Cost.SMALL_PAGE ? requester.with(Queueing.Rule.FINISHING) : requester;
        Deque<Reading> window = new ArrayDeque<>();
        int reads = 0;
        try {
            for (Found key : keys) {
                window.add(begin(reader, key));
                reads += key.body() == null ? 1 : 0;
                while (reads == CONCURRENT_READS) {
                    reads -= window.element().listed.body() == null ? 1 : 0;
                    deliver(requester, window.remove(), sink);
                }
            }
            while (!window.isEmpty()) {
                deliver(requester, window.remove(), sink);
            }
        } finally {
            window.stream().map(Reading::read).filter(Objects::nonNull).forEach(PendingOperation::close);
        }
    }

    private Reading begin(Requester requester, Found key) {
        CompletableFuture<Boolean> isNext = new CompletableFuture<>();
        try {
            return new Reading(key,
                    key.bytes() > MAX_VALUE_BYTES || key.body() != null
                            ? null
                            : service.beginRead(requester, key.key(), NOW, isNext),
                    isNext);
        } catch (Problem problem) {
            rethrowDenial(problem);
            return new Reading(key, null, isNext);
        }
    }

    private void deliver(Requester requester, Reading reading, Sink sink) throws IOException {
        Found listed = reading.listed;
        Body body = listed.body();
        if (body != null) {
            service.readListed(requester, listed.key(), new Read.Value(listed.version(), body, listed.expiresAt()));
            sink.accept(listed, body);
            return;
        }
        try (PendingOperation<Optional<Read.Value>> read = reading.read) {
            reading.isNext.complete(true);
            if (read == null || !deliverRead(listed.key(), read, sink)) {
                sink.accept(listed, null);
            }
        }
    }

    /** Returns false if the read has failed. */
    private static boolean deliverRead(Key key, PendingOperation<Optional<Read.Value>> read, Sink sink)
            throws IOException {
        Optional<Read.Value> current;
        try {
            current = read.await();
        } catch (Problem problem) { // the response marks the value as omitted
            rethrowDenial(problem);
            return false;
        }
        if (current.isPresent()) {
            Found found = Found.of(key, current.get());
            sink.accept(found, found.bytes() > MAX_VALUE_BYTES ? null : current.get().body());
        }
        return true;
    }

    private static void rethrowDenial(Problem problem) {
        if (problem.isDenial()) {
            throw problem;
        }
    }
}
