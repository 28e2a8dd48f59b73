package io.kadmos.dht.register.coordinator.write;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;

/**
 * A second register that must hold a certain value for a write to be proposed. The gateway reads it in every round,
 * after a quorum has promised (protocol.md L3). Immutable and thread-safe.
 */
public record CommitGuard(Key key, Body expected) {}
