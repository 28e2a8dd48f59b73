package io.kadmos.dht.register;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.OpId;

/**
 * The client's write that makes an uploaded large value the value of its key (protocol.md L3). Immutable and
 * thread-safe.
 *
 * @param contentEncoding empty if the client sent none
 * @param timeToLive starts at the commit; null for none
 */
public record Commit(OpId op, Conditions conditions, String contentType, String contentEncoding,
        @Nullable Duration timeToLive) {}
