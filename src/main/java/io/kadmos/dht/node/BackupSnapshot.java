package io.kadmos.dht.node;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.register.ListOutcome;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.backup.ClusterSnapshot;

/**
 * The keys of the whole cluster at one moment, read through a {@link Node} (protocol.md §14). Each read retries until
 * the timeout of its call, unless its pages are still arriving. {@link NotApplied} means that the snapshot is lost, or
 * that the key is corrupt in it.
 * The nodes keep it for a minute after the latest read, unless they run out of space. The caller must always close it.
 * Thread-safe.
 */
public final class BackupSnapshot implements AutoCloseable {

    private final NodeExecutor node;
    /** Event loop only. */
    private final ClusterSnapshot snapshot;

    BackupSnapshot(NodeExecutor node, ClusterSnapshot snapshot) {
        this.node = node;
        this.snapshot = snapshot;
    }

    /** Lists the keys of a slot that have a prefix, after a key or from the start, with their small values. */
    public CompletableFuture<ListOutcome> list(Slot slot, @Nullable Key after, String prefix, Call call) {
        return node.operate(refusal -> refusal, (_, done) -> snapshot.list(slot, after, prefix, call, done));
    }

    /** Reads a key. */
    public CompletableFuture<ReadOutcome> get(Key key, Call call) {
        return node.operate(refusal -> refusal, (_, done) -> snapshot.read(key, call, done));
    }

    /** The chunks of a large value that this snapshot has. */
    public ChunkSource download(Manifest manifest) {
        return (index, call) -> node.operate(refusal -> refusal,
                (_, done) -> snapshot.chunk(manifest, index, call, done));
    }

    /** Frees the snapshot on all nodes. */
    @Override
    public void close() {
        var _ = node.<Boolean>operate(_ -> false, (_, done) -> {
            snapshot.close();
            done.accept(true);
        });
    }
}
