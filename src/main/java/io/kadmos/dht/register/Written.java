package io.kadmos.dht.register;

/**
 * The write has succeeded. It is applied and durable on a quorum (protocol.md R5, R7), unless it left the key
 * {@linkplain #unchanged unchanged}. Immutable and thread-safe.
 *
 * @param durable how many replicas had confirmed the record when the gateway decided the outcome
 * @param replicas how many members the configuration has, or 0 if the key is unchanged
 */
public record Written(Applied applied, int durable, int replicas) implements WriteOutcome {

    /** The success of a write that no replica had to store, as when a write-once key already has its bytes. */
    public static Written unchanged(Applied existing) {
        return new Written(existing, 0, 0);
    }

    /** Whether the key got a new version. If not, there are no counts of replicas to report. */
    public boolean hasChanged() {
        return replicas > 0;
    }
}
