package io.kadmos.dht.register.large;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.UploadId;
import io.kadmos.dht.register.Commit;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.LargeValueSettings;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.NotApplied.Reason;
import io.kadmos.dht.register.OutcomeUnknown;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.coordinator.write.CommitGuard;
import io.kadmos.dht.register.large.UploadRecord.State;
import io.kadmos.dht.runtime.EventLoop;

/**
 * One upload of a large value: creates the upload record, writes the chunks, and commits the manifest (protocol.md L2,
 * L3). The commit is the only step that changes the client's key, so an upload that fails earlier leaves the old value.
 *
 * <p>
 * An upload never deletes its chunks, because a commit that seems to have failed may still take effect. It only closes
 * its record, and {@link ChunkCollector} determines whether the chunks are needed. Event loop only.
 */
public final class UploadRun {

    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);
    private static final Duration MIN_TIME_TO_DIVIDE = Duration.ofSeconds(2);

    private final RegisterClient registers;
    private final UploadRecords records;
    private final EventLoop loop;
    private final LargeValueSettings settings;
    private final ChunkCollector collector;
    private final Key key;
    private @Nullable UploadId id;
    private @Nullable Renewal renewal;
    private int added;
    private int stored;
    private long length;
    private boolean isCommitting;
    private boolean isClosed;

    /** An upload that does nothing before {@link #open}. */
    public UploadRun(RegisterClient registers, LargeValueSettings settings, ChunkCollector collector, Key key) {
        this.collector = collector;
        this.registers = registers;
        this.records = new UploadRecords(registers);
        this.loop = registers.gateway().loop();
        this.settings = settings;
        this.key = key;
    }

    /**
     * Creates the upload record. The result is empty if that succeeded. Waits for up to half of the timeout while the
     * collector is behind (protocol.md S3).
     */
    public void open(Call call, Consumer<Optional<NotApplied>> done) {
        open(call, loop.uptime().plus(call.timeout()), done);
    }

    private void open(Call call, Duration deadline, Consumer<Optional<NotApplied>> done) {
        Duration left = deadline.minus(loop.uptime());
        if (!left.isPositive()) {
            done.accept(Optional.of(new NotApplied(Reason.OVERLOADED)));
        } else if (collector.isBehind() && left.compareTo(call.timeout().dividedBy(2)) > 0) {
            loop.schedule(RETRY_PAUSE, () -> open(call, deadline, done));
        } else {
            create(new Call(left, call.trace()), done);
        }
    }

    private void create(Call call, Consumer<Optional<NotApplied>> done) {
        UploadId candidate = registers.gateway().newUploadId(key);
        records.create(candidate, key, call, outcome -> {
            id = candidate;
            if (outcome instanceof Written && !isClosed) {
                renewal = new Renewal(records, candidate, loop, settings.renewalInterval());
                done.accept(Optional.empty());
            } else {
                isClosed = true;
                done.accept(Optional.of(failure(outcome)));
            }
        });
    }

    /**
     * Writes the next chunk, which {@link Chunks#of} has built. Several chunks may be in flight. The result is empty
     * once a quorum holds the chunk.
     */
    public void add(Body chunk, Call call, Consumer<Optional<NotApplied>> done) {
        int bytes = Chunks.length(chunk);
        if (id == null || isCommitting || bytes > settings.chunkBytes() || length % settings.chunkBytes() != 0) {
            throw new IllegalStateException("an upload must be open, and only its last chunk may be short");
        }
        length += bytes;
        write(id.chunkKey(added++), chunk, call, loop.uptime().plus(call.timeout()), done);
    }

    /**
     * Writes a chunk, and retries until the deadline. A chunk has only one possible value, so a write with an unknown
     * outcome is simply repeated.
     */
    private void write(Key chunkKey, Body chunk, Call call, Duration deadline, Consumer<Optional<NotApplied>> done) {
        if (isClosed) {
            done.accept(Optional.of(new NotApplied(Reason.UPLOAD_CLOSED)));
            return;
        }
        Mutation put = records.mutation(Conditions.NONE, new Effect.Put(chunk, null));
        // A request whose datagrams were all lost waits until its timeout, so half of the time is kept for a retry.
        Duration left = deadline.minus(loop.uptime());
        Duration timeout = left.compareTo(MIN_TIME_TO_DIVIDE) < 0 ? left : left.dividedBy(2);
        registers.write(chunkKey, put, new Call(timeout, call.trace()), outcome -> {
            if (outcome instanceof Written) {
                stored++;
                done.accept(Optional.empty());
            } else if (isWorthRetrying(failure(outcome), deadline.minus(loop.uptime()))) {
                loop.schedule(RETRY_PAUSE, () -> write(chunkKey, chunk, call, deadline, done));
            } else {
                done.accept(Optional.of(failure(outcome)));
            }
        });
    }

    private boolean isWorthRetrying(NotApplied failure, Duration left) {
        return failure.reason().isStorageFull()
                ? left.compareTo(MIN_TIME_TO_DIVIDE) > 0 && registers.gateway().members().space().isBeingFreed()
                : left.compareTo(RETRY_PAUSE) > 0;
    }

    /** Writes the manifest as an ordinary write of the client's key, and closes the upload. */
    public void commit(Commit commit, Call call, Consumer<WriteOutcome> done) {
        if (isClosed || isCommitting || !isComplete()) {
            done.accept(new NotApplied(Reason.UPLOAD_CLOSED));
            return;
        }
        UploadId upload = Objects.requireNonNull(id);
        Manifest manifest = new Manifest(upload, Math.toIntExact(length), settings.chunkBytes(), commit.contentType(),
                commit.contentEncoding());
        Mutation put = commit.storing(manifest.body());
        CommitGuard guard = new CommitGuard(upload.recordKey(), new UploadRecord(State.OPEN, key).body());
        isCommitting = true;
        registers.commit(key, put, guard, call, outcome -> {
            isCommitting = false;
            close();
            done.accept(outcome);
        });
    }

    /** Whether a quorum holds every chunk. */
    private boolean isComplete() {
        return stored == added;
    }

    /** Closes the upload record, so that a collector can free the chunks unless the manifest is chosen. */
    public void close() {
        if (isClosed || isCommitting) {
            return;
        }
        isClosed = true;
        if (renewal != null) {
            renewal.stop();
            records.advance(Objects.requireNonNull(id), State.CLOSED, Conditions.NONE, _ -> {});
        }
    }

    /** An unknown outcome of an upload record or chunk does not affect the client's key. */
    private static NotApplied failure(WriteOutcome outcome) {
        return outcome instanceof NotApplied notApplied
                ? notApplied
                : new NotApplied(outcome instanceof OutcomeUnknown unknown ? unknown.obstacle() : Reason.TIMED_OUT);
    }
}
