package io.kadmos.simulation.clients;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.BackupSnapshot;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.register.ChunkOutcome;
import io.kadmos.dht.register.KeyPage;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.Read;

/** Reads a snapshot as an export does: page by page, then the values that the pages lack, then their chunks. */
public record SnapshotReader(BackupSnapshot snapshot, String prefix, Call call) {

    /** The values of some slots, with large values put together. The result is empty if the snapshot was lost. */
    public CompletableFuture<Optional<Map<Key, Body>>> read(Collection<Slot> slots) {
        Map<Key, Body> values = new TreeMap<>();
        return all(slots.stream().map(slot -> readPages(slot, null, values)).toList())
                .thenApply(isWhole -> isWhole ? Optional.of(values) : Optional.empty());
    }

    private CompletableFuture<Boolean> readPages(Slot slot, @Nullable Key after, Map<Key, Body> values) {
        return snapshot.list(slot, after, prefix, call).thenCompose(outcome -> {
            if (!(outcome instanceof KeyPage page)) {
                return CompletableFuture.completedFuture(false);
            }
            List<CompletableFuture<Boolean>> parts = new ArrayList<>();
            for (Key key : page.keys()) {
                Read.Value listed = page.values().get(key);
                parts.add(listed == null ? readKey(key, values) : add(key, listed.body(), values));
            }
            if (page.more()) {
                parts.add(readPages(slot, page.last(), values));
            }
            return all(parts);
        });
    }

    private CompletableFuture<Boolean> readKey(Key key, Map<Key, Body> values) {
        return snapshot.get(key, call).thenCompose(outcome -> outcome instanceof Read(var value) && value.isPresent()
                ? add(key, value.get().body(), values)
                : CompletableFuture.completedFuture(outcome instanceof Read));
    }

    private CompletableFuture<Boolean> add(Key key, Body body, Map<Key, Body> values) {
        Manifest manifest = Manifest.of(body).orElse(null);
        byte[] whole = manifest == null ? body.value().array() : new byte[manifest.length()];
        Body value = manifest == null
                ? body
                : new Body(manifest.contentType(), manifest.contentEncoding(), Bytes.wrap(whole));
        if (values.put(key, value) != null) {
            throw new AssertionError("a backup has " + key.text() + " twice");
        }
        return manifest == null
                ? CompletableFuture.completedFuture(true)
                : all(IntStream.range(0, manifest.chunks()).mapToObj(i -> readChunk(manifest, i, whole)).toList());
    }

    private CompletableFuture<Boolean> readChunk(Manifest manifest, int index, byte[] whole) {
        return snapshot.download(manifest).chunk(index, call).thenApply(outcome -> switch (outcome) {
            case ChunkOutcome.Found(var bytes, int length) -> {
                System.arraycopy(bytes.array(), 0, whole, index * manifest.chunkBytes(), length);
                yield true;
            }
            case ChunkOutcome.Missing() -> throw new AssertionError("a snapshot lacks a chunk of " + manifest);
            case NotApplied _ -> false;
        });
    }

    private static CompletableFuture<Boolean> all(List<CompletableFuture<Boolean>> parts) {
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
                .thenApply(_ -> parts.stream().allMatch(CompletableFuture::join));
    }
}
