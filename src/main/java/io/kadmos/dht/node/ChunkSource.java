package io.kadmos.dht.node;

import java.util.concurrent.CompletableFuture;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.register.ChunkOutcome;

/** The chunks of one large value. The caller must always close it. One thread at a time may use it. */
public interface ChunkSource extends AutoCloseable {

    /** Reads a chunk. Several reads may be in flight. The outcome comes within the timeout of the call. */
    CompletableFuture<ChunkOutcome> chunk(int index, Call call);

    /** Frees what keeps the chunks readable. No chunk may be requested afterwards. */
    @Override
    default void close() {}
}
