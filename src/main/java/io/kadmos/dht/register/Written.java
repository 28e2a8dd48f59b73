package io.kadmos.dht.register;

/**
 * The write is applied and durable on a quorum (protocol.md R5, R7). Immutable and thread-safe.
 *
 * @param durable how many replicas had confirmed the record when the gateway decided the outcome
 * @param replicas how many members the configuration has
 */
public record Written(Applied applied, int durable, int replicas) implements WriteOutcome {}
