package io.kadmos.dht.register;

import io.kadmos.dht.record.Bytes;

/** The outcome of reading one chunk of a large value (protocol.md L4). */
public sealed interface ChunkOutcome permits ChunkOutcome.Found, ChunkOutcome.Missing, NotApplied {

    /**
     * A part of the value.
     *
     * @param length the number of bytes at the start of {@code bytes} that belong to the value
     */
    record Found(Bytes bytes, int length) implements ChunkOutcome {}

    /** The chunk does not exist: the value was replaced and collected, or a recovery lost the chunk's slot. */
    record Missing() implements ChunkOutcome {}
}
