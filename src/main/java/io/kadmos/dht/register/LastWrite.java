package io.kadmos.dht.register;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Version;
import io.kadmos.dht.record.WriteHistory;

/**
 * The latest write of a key, including a delete, as a linearizable read has found it. An absent key has no version, so
 * only its write history shows whether it has stayed absent (protocol.md G3). Any thread may pass it on, but only the
 * event loop may evaluate it.
 *
 * @param history the chosen history of the key
 * @param epoch the read used this epoch or a later one
 * @param isRecent whether the read is too recent for the tombstone of a later write to have been dropped
 */
public record LastWrite(WriteHistory history, int epoch, BooleanSupplier isRecent) {

    /** Why a write is refused if the key was written after the read, or may have been. */
    public record Superseded() implements Refused.Reason {}

    /** The outcome of the read, and the last write unless the read has failed. */
    public record Lookup(ReadOutcome outcome, @Nullable LastWrite found) {}

    /** Null if the history was empty. */
    public @Nullable Version version() {
        return history.newest().isEmpty() ? null : history.newest().getFirst().version();
    }

    /**
     * Whether a later history of the key proves that no write has followed. An empty history may have replaced a
     * dropped tombstone, but only in a later epoch and after a waiting time (protocol.md G1).
     */
    public boolean isStillLastIn(WriteHistory later) {
        return later.newest().isEmpty()
                ? Integer.compareUnsigned(later.createdEpoch(), epoch) <= 0 || isRecent.getAsBoolean()
                : later.newest().getFirst().version().equals(version());
    }
}
