package io.kadmos.dht.register.large;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.UploadId;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.large.UploadRecord.State;

/** What a collector remembers about an upload between visits. Losing it only delays the collection. Event loop only. */
final class TrackedUpload {

    private final UploadId id;
    private @Nullable UploadRecord record;
    private Optional<Version> version = Optional.empty();
    private @Nullable Duration unchangedSince;
    private int failures;
    private boolean isInDoubt;

    /** {@code isInDoubt} says whether this node may have missed writes of the upload record. */
    TrackedUpload(UploadId id, boolean isInDoubt) {
        this.id = id;
        this.isInDoubt = isInDoubt;
    }

    /** Whether the next visit must read the upload record from a quorum. */
    boolean isInDoubt() {
        return isInDoubt;
    }

    UploadId id() {
        return id;
    }

    /** Records the upload record that a visit has found, or its absence. Returns for how long it has been unchanged. */
    Duration saw(Read read, Duration now) {
        Optional<Version> found = read.value().map(Read.Value::version);
        if (unchangedSince == null || !found.equals(version)) {
            unchangedSince = now;
            version = found;
        }
        record = UploadRecord.of(read).orElse(record);
        return now.minus(unchangedSince);
    }

    /** The client's key, if a visit has seen the upload record. */
    Optional<Key> owner() {
        return Optional.ofNullable(record).map(UploadRecord::owner);
    }

    /** Whether the latest visit found a dead record, whose chunks are kept only for downloads. */
    boolean isDead() {
        return version.isPresent() && record != null && record.state() == State.DEAD;
    }

    /** The number of consecutive visits that have failed. */
    int failures() {
        return failures;
    }

    void visited(UploadVisit.Result result) {
        isInDoubt = result instanceof UploadVisit.Result.Failed;
        failures = isInDoubt ? failures + 1 : 0;
    }
}
