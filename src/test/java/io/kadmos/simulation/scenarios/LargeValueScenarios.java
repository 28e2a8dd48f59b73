package io.kadmos.simulation.scenarios;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Download;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.Upload;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.ChunkOutcome;
import io.kadmos.dht.register.Commit;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.SimulatedNodes;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.script.DidNotHappenError;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Fact;
import io.kadmos.simulation.script.ScriptedScenario;

/** Scripted scenarios in which uploads and downloads of large values race with the collector. */
public final class LargeValueScenarios {

    /** Five chunks. */
    public static final String VALUE = "The quick brown fox jumps over the lazy dog. ".repeat(3).substring(0, 110);
    /** Long enough to close an abandoned upload, declare it dead, and delete it. */
    static final Duration UNTIL_COLLECTED = SimulatedNodes.LARGE_VALUES.grace().multipliedBy(5);

    private static final Call CALL = Call.within(ScriptedScenario.LONG);
    private static final Duration LATENCY = Duration.ofMillis(20);

    private LargeValueScenarios() {}

    /** Full disks reject a chunk, and the client commits nevertheless. */
    public static Ending chunkRejected(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), story -> {
            story.put(0, "old");
            Upload upload = open(story, 0);
            story.cluster().machines().forEach(machine -> machine.disk().full(true));
            story.reply(upload.add(new byte[1], 1, CALL));
            story.cluster().machines().forEach(machine -> machine.disk().full(false));
            story.reply(commit(upload, seed));
            story.mustRead(1, "old");
        });
    }

    /** A gateway pauses between the phases of its commit until the collector has deleted the chunks. */
    public static Ending pausedCommit(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), story -> {
            Upload upload = send(story, open(story, 0));
            story.pass(Duration.ofMillis(seed % 7 * 100));
            story.slowNetwork(LATENCY);
            CompletableFuture<WriteOutcome> commit = commit(upload, seed);
            story.pass(LATENCY.multipliedBy(3));
            story.freeze(0);
            story.fastNetwork();
            story.pass(UNTIL_COLLECTED);
            story.wake(0);
            story.reply(commit);
            manifest(story, 1).ifPresent(found -> mustDownload(story, node(story, 1).download(found), found));
        });
    }

    /** Only the gateway's own replica accepts a manifest before the commit times out; a later read adopts it. */
    public static Ending commitTimedOut(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), story -> {
            Upload upload = send(story, open(story, 0));
            story.slowNetwork(LATENCY);
            CompletableFuture<WriteOutcome> commit = upload.commit(commit(seed), Call.within(Duration.ofMillis(200)));
            story.pass(LATENCY.multipliedBy(3));
            Partition silence = story.cut((from, to) -> from == 0);
            story.reply(commit);
            story.heal(silence);
            Manifest found = existingManifest(story, 0);
            story.pass(UNTIL_COLLECTED);
            mustDownload(story, node(story, 1).download(found), found);
        });
    }

    /** A member misses the upload record but receives the chunks, and the upload lasts several grace periods. */
    public static Ending slowUpload(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), story -> {
            // Repair brings the chunks, but skips the record, which is always recent.
            Partition link = story.cut((from, to) -> from == 0 && to == 2);
            Upload upload = send(story, open(story, 0));
            story.pass(UNTIL_COLLECTED);
            story.heal(link);
            if (!(story.reply(commit(upload, seed)) instanceof Written)) {
                story.contradict("an upload that was renewed all the time cannot commit");
            }
            Manifest found = existingManifest(story, 1);
            mustDownload(story, node(story, 1).download(found), found);
        });
    }

    /** A download lasts several grace periods, and the value is replaced at its start. */
    public static Ending slowDownload(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), story -> {
            Manifest found = store(story, seed);
            Download download = node(story, 1).download(found);
            story.reply(download.chunk(0, CALL));
            story.put(2, "small");
            story.pass(UNTIL_COLLECTED);
            mustDownload(story, download, found);
            story.within(UNTIL_COLLECTED, isCollected());
        });
    }

    /** The upload record of a value disappears, as it may in a recovery or when corrupt rows are discarded. */
    public static Ending uploadRecordLost(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), story -> {
            Manifest found = store(story, seed);
            story.pass(Duration.ofSeconds(1));
            story.reply(node(story, 0).write(found.upload().recordKey(),
                    new Mutation(OpId.once(-seed), Conditions.NONE, new Mutation.Effect.Delete()), CALL));
            story.pass(UNTIL_COLLECTED);
            mustDownload(story, node(story, 1).download(found), found);
            story.delete(0);
            story.within(UNTIL_COLLECTED, isCollected());
        });
    }

    /** No member holds a chunk or upload record that no manifest names. */
    public static Fact isCollected() {
        return new Fact("all unused chunks are collected", story -> story.cluster().chunks().garbage().isEmpty());
    }

    /** Uploads and commits {@link #VALUE}. */
    static Manifest store(ScriptedScenario story, long op) {
        story.reply(commit(send(story, open(story, 0)), op));
        return existingManifest(story, 0);
    }

    public static Upload open(ScriptedScenario story, int through) {
        Upload upload = node(story, through).upload(Key.of(story.key()));
        expectSuccess(story.reply(upload.open(CALL)));
        return upload;
    }

    public static Upload send(ScriptedScenario story, Upload upload) {
        byte[] value = VALUE.getBytes(StandardCharsets.US_ASCII);
        for (int from = 0; from < value.length; from += upload.chunkBytes()) {
            byte[] chunk = Arrays.copyOfRange(value, from, Math.min(value.length, from + upload.chunkBytes()));
            expectSuccess(story.reply(upload.add(chunk, chunk.length, CALL)));
        }
        return upload;
    }

    public static CompletableFuture<WriteOutcome> commit(Upload upload, long op) {
        return upload.commit(commit(op), CALL);
    }

    private static Commit commit(long op) {
        return new Commit(new OpId(1, op), Conditions.NONE, "text/plain", "", null);
    }

    /** Asserts that a download returns {@link #VALUE}, and closes it. */
    static void mustDownload(ScriptedScenario story, Download download, Manifest manifest) {
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        for (int index = 0; index < manifest.chunks(); index++) {
            if (story.reply(download.chunk(index, CALL)) instanceof ChunkOutcome.Found(var bytes, int length)) {
                value.write(bytes.array(), 0, length);
            }
        }
        download.close();
        if (!value.toString(StandardCharsets.US_ASCII).equals(VALUE)) {
            story.contradict("a download returns only \"" + value + "\"");
        }
    }

    static Manifest existingManifest(ScriptedScenario story, int through) {
        return manifest(story, through).orElseThrow(() -> new DidNotHappenError("the key holds a large value"));
    }

    private static Optional<Manifest> manifest(ScriptedScenario story, int through) {
        if (story.reply(story.beginGet(through)) instanceof Read(var value)) {
            return value.flatMap(found -> Manifest.of(found.body()));
        }
        throw new DidNotHappenError("the key is readable");
    }

    public static Node node(ScriptedScenario story, int machine) {
        return story.machine(machine).node().orElseThrow();
    }

    private static void expectSuccess(Optional<NotApplied> failure) {
        if (failure.isPresent()) {
            throw new DidNotHappenError("the upload makes progress: " + failure.get());
        }
    }
}
