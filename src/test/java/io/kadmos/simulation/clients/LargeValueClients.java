package io.kadmos.simulation.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.DownloadHandle;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.UploadHandle;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.register.ChunkOutcome;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.checkers.History;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.cluster.SimulatedNodes;
import io.kadmos.simulation.runtime.World;

/**
 * The part of the clients that transfers values in chunks. Uploads and downloads pause at random, some for longer than
 * the collector's grace period. Some uploads are abandoned, and some try to commit before their chunks are stored.
 */
final class LargeValueClients {

    private static final int MAX_BYTES = 100;
    private static final Call CALL = Call.within(Duration.ofSeconds(3));
    private static final long SHORT_PAUSE_NANOS = 20_000_000L;
    private static final long LONG_PAUSE_NANOS = 2 * SimulatedNodes.LARGE_VALUES.grace().toNanos();

    private final World world;
    private final Cluster cluster;
    private final History history;
    private final RandomGenerator random;
    private final boolean isOn;
    private boolean pausesLong = true;

    LargeValueClients(World world, Cluster cluster, SimulationOptions options, History history) {
        this.world = world;
        this.cluster = cluster;
        this.history = history;
        this.random = new SplittableRandom(options.seed() ^ 0x6368756e6b73L);
        this.isOn = random.nextInt(3) == 0;
    }

    /** Lets the remaining transfers end soon. */
    void hurry() {
        pausesLong = false;
    }

    /** Decides whether a client sends a value in chunks. */
    boolean choosesUpload(Machine through, Body body) {
        int length = body.value().length();
        return isOn && length > 0 && length <= MAX_BYTES && random.nextInt(3) == 0 && through.isServing();
    }

    /** Sends the chunks of a value. The result is the upload to commit, or empty if it failed or was abandoned. */
    void upload(Machine through, Key key, Body body, Consumer<Optional<UploadHandle>> done) {
        UploadHandle upload = through.node().orElseThrow().upload(key);
        CompletableFuture<Boolean> sent = new CompletableFuture<>();
        var _ = sent.thenAccept(isSent -> {
            history.count(isSent ? "Uploads" : "Uploads broken");
            if (!isSent) {
                upload.close();
            }
            done.accept(isSent ? Optional.of(upload) : Optional.empty());
        }).exceptionally(this::bug);
        through.connect(() -> sent.complete(false));
        var _ = upload.open(CALL).thenAccept(failure -> {
            if (failure.isPresent()) {
                sent.complete(false);
            } else {
                send(upload, body.value().array(), new ArrayList<>(), sent);
            }
        }).exceptionally(this::bug);
    }

    private void send(UploadHandle upload, byte[] value, List<CompletableFuture<Optional<NotApplied>>> chunks,
            CompletableFuture<Boolean> sent) {
        int from = chunks.size() * upload.chunkBytes();
        if (sent.isDone() || random.nextInt(40) == 0) {
            sent.complete(false);
        } else if (from < value.length) {
            byte[] chunk = Arrays.copyOfRange(value, from, Math.min(value.length, from + upload.chunkBytes()));
            chunks.add(upload.add(chunk, chunk.length, CALL));
            pause(() -> send(upload, value, chunks, sent));
        } else if (random.nextInt(10) == 0) {
            sent.complete(true);
        } else {
            var _ = CompletableFuture.allOf(chunks.toArray(CompletableFuture[]::new))
                    .thenRun(() -> pause(() -> sent.complete(chunks.stream().allMatch(each -> each.join().isEmpty()))))
                    .exceptionally(this::bug);
        }
    }

    /** Downloads a value in the background, and compares every chunk with what was written. */
    void download(Node through, Key key, Manifest manifest, Body written) {
        if (random.nextInt(3) == 0 || !pausesLong) {
            receive(through.download(manifest), key, manifest, 0, written.value().array());
        }
    }

    private void receive(DownloadHandle download, Key key, Manifest manifest, int index, byte[] written) {
        var _ = download.chunk(index, CALL).thenAccept(outcome -> {
            if (outcome instanceof ChunkOutcome.Found(var bytes, int length)) {
                int from = index * manifest.chunkBytes();
                if (!Arrays.equals(bytes.array(), 0, length, written, from, from + manifest.lengthOf(index))) {
                    world.findings().add(key, "chunk " + index + " of " + manifest + " differs from what was written");
                }
                if (index + 1 < manifest.chunks()) {
                    pause(() -> receive(download, key, manifest, index + 1, written));
                    return;
                }
            } else if (outcome instanceof ChunkOutcome.Missing && !cluster.chunks().isCollected(manifest.upload())) {
                world.findings().add(key, "chunk " + index + " of " + manifest + " is lost");
            }
            history.count(outcome instanceof ChunkOutcome.Found ? "Downloads" : "Downloads broken");
            download.close();
        }).exceptionally(this::bug);
    }

    private void pause(Runnable then) {
        boolean isLong = pausesLong && random.nextInt(60) == 0;
        world.scheduler().after(random.nextLong(isLong ? LONG_PAUSE_NANOS : SHORT_PAUSE_NANOS), then);
    }

    private Void bug(Throwable thrown) {
        world.bug("a transfer in chunks", thrown);
        return null;
    }
}
