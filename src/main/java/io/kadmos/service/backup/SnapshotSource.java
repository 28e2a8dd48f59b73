package io.kadmos.service.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.BackupSnapshot;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.register.KeyPage;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Read.Value;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.ValueSink;
import io.kadmos.service.store.LargeValues;
import io.kadmos.service.store.NodeCalls;

/**
 * Reads an export from a snapshot of the cluster. If there is no snapshot, or as soon as one read from it fails, the
 * export continues with the current keys, and is no longer consistent. A key that is also corrupt now is the
 * exception, because giving up the snapshot would not bring it into the backup. Thread-safe; blocks.
 */
final class SnapshotSource implements Export.Source, AutoCloseable {

    /** With the last attempt, a client waits for less than the 30 s that proxies commonly allow. */
    private static final Call CALL = Call.within(Duration.ofSeconds(20));
    /** The node ends each call by itself. This limit only covers an event loop that is blocked. */
    private static final Call LIMIT = Call.within(Duration.ofMinutes(1));

    private final Export.Source current;
    private final LargeValues largeValues;
    private final NodeCalls calls;
    private final Requester client;
    private final String prefix;
    private final AtomicReference<@Nullable BackupSnapshot> snapshot;

    /** Takes the snapshot. */
    SnapshotSource(Export.Source current, LargeValues largeValues, Requester client, String prefix) {
        this.current = current;
        this.largeValues = largeValues;
        this.calls = largeValues.calls();
        this.client = client;
        this.prefix = prefix;
        this.snapshot = new AtomicReference<>(calls.await(largeValues.node().snapshot(CALL), LIMIT).orElse(null));
    }

    @Override
    public boolean isConsistent() {
        return snapshot.get() != null;
    }

    @Override
    public KeyPage list(Slot slot, @Nullable Key after) throws InterruptedException {
        client.permission().run();
        Optional<KeyPage> page = read(KeyPage.class, taken -> taken.list(slot, after, prefix, CALL));
        if (page.isPresent()) {
            return page.get();
        }
        close();
        return current.list(slot, after);
    }

    @Override
    public Optional<Value> get(Key key) throws InterruptedException {
        Optional<Read> found = read(Read.class, taken -> taken.get(key, CALL));
        if (found.isPresent()) {
            return found.get().value();
        }
        Optional<Value> value = current.get(key);
        close();
        return value;
    }

    @Override
    public boolean includes(Key key, Value value) {
        return current.includes(key, value);
    }

    @Override
    public void download(Manifest manifest, ValueSink sink) throws IOException {
        BackupSnapshot taken = snapshot.get();
        if (taken == null) {
            current.download(manifest, sink);
            return;
        }
        AtomicInteger position = new AtomicInteger();
        try {
            largeValues.read(client, taken, manifest, (bytes, offset, length) -> {
                sink.write(bytes, offset, length);
                position.addAndGet(length);
            });
        } catch (Problem problem) {
            Optional<Problem> corruption = corruptionAt(manifest, position.get());
            if (corruption.isEmpty()) {
                close();
            }
            throw corruption.orElse(problem);
        }
    }

    /** Reads one byte of the current chunks, and returns the problem if its chunk is corrupt. */
    private Optional<Problem> corruptionAt(Manifest manifest, int position) throws IOException {
        try {
            largeValues.read(client, manifest.body(), position, Math.min(position + 1, manifest.length()),
                    (_, _, _) -> {});
            return Optional.empty();
        } catch (Problem problem) { // the caller reports any other failure as that of the snapshot
            return Optional.of(problem).filter(Outcomes::isCorruption);
        }
    }

    /** Returns an outcome of the successful type, or nothing if the snapshot cannot supply one. */
    private <T> Optional<T> read(Class<T> success, Function<BackupSnapshot, CompletableFuture<?>> request) {
        return Optional.ofNullable(snapshot.get()).<Object>map(taken -> calls.await(request.apply(taken), LIMIT))
                .filter(success::isInstance).map(success::cast);
    }

    /** Frees the snapshot, if there still is one. */
    @Override
    public void close() {
        BackupSnapshot taken = snapshot.getAndSet(null);
        if (taken != null) {
            taken.close();
        }
    }
}
