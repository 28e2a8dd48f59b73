package io.kadmos.simulation.scenarios;

import static io.kadmos.simulation.script.Facts.hasWritten;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.DownloadHandle;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.UploadHandle;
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
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            script.put(0, "old");
            UploadHandle upload = open(script, 0);
            script.cluster().machines().forEach(machine -> machine.disk().full(true));
            script.reply(upload.add(new byte[1], 1, CALL));
            script.cluster().machines().forEach(machine -> machine.disk().full(false));
            script.reply(commit(upload, seed));
            script.mustRead(1, "old");
        });
    }

    /** A gateway pauses between the phases of its commit until the collector has deleted the chunks. */
    public static Ending pausedCommit(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            UploadHandle upload = send(script, open(script, 0));
            script.pass(Duration.ofMillis(seed % 7 * 100));
            script.slowNetwork(LATENCY);
            CompletableFuture<WriteOutcome> commit = commit(upload, seed);
            script.pass(LATENCY.multipliedBy(3));
            script.freeze(0);
            script.fastNetwork();
            script.pass(UNTIL_COLLECTED);
            script.wake(0);
            script.reply(commit);
            manifest(script, 1).ifPresent(found -> mustDownload(script, node(script, 1).download(found), found));
        });
    }

    /** Only the gateway's own replica confirms a manifest before the commit times out; a later read adopts it. */
    public static Ending commitTimedOut(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            UploadHandle upload = send(script, open(script, 0));
            script.slowNetwork(LATENCY);
            CompletableFuture<WriteOutcome> commit = upload.commit(commit(seed), Call.within(Duration.ofMillis(200)));
            script.within(Duration.ofMillis(200), hasWritten(0));
            Partition silence = script.isolate(0);
            script.reply(commit);
            script.heal(silence);
            Manifest found = existingManifest(script, 0);
            script.pass(UNTIL_COLLECTED);
            mustDownload(script, node(script, 1).download(found), found);
        });
    }

    /** A member misses the upload record but receives the chunks, and the upload lasts several grace periods. */
    public static Ending slowUpload(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            // Repair brings the chunks, but skips the record, which is always recent.
            Partition link = script.cut((from, to) -> from == 0 && to == 2);
            UploadHandle upload = send(script, open(script, 0));
            script.pass(UNTIL_COLLECTED);
            script.heal(link);
            if (!(script.reply(commit(upload, seed)) instanceof Written)) {
                script.contradict("an upload that was renewed all the time cannot commit");
            }
            Manifest found = existingManifest(script, 1);
            mustDownload(script, node(script, 1).download(found), found);
        });
    }

    /** A download lasts several grace periods, and the value is replaced at its start. */
    public static Ending slowDownload(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            Manifest found = store(script, seed);
            DownloadHandle download = node(script, 1).download(found);
            script.reply(download.chunk(0, CALL));
            script.put(2, "small");
            script.pass(UNTIL_COLLECTED);
            mustDownload(script, download, found);
            script.within(UNTIL_COLLECTED, isCollected());
        });
    }

    /** The upload record of a value disappears, as it may in a recovery or when corrupt rows are discarded. */
    public static Ending uploadRecordLost(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            Manifest found = store(script, seed);
            script.pass(Duration.ofSeconds(1));
            script.reply(node(script, 0).write(found.upload().recordKey(),
                    new Mutation(OpId.once(-seed), Conditions.NONE, new Mutation.Effect.Delete()), CALL));
            script.pass(UNTIL_COLLECTED);
            mustDownload(script, node(script, 1).download(found), found);
            script.delete(0);
            script.within(UNTIL_COLLECTED, isCollected());
        });
    }

    /** No member holds a chunk or upload record that no manifest names. */
    public static Fact isCollected() {
        return new Fact("all unused chunks are collected", script -> script.cluster().chunks().garbage().isEmpty());
    }

    /** Uploads and commits {@link #VALUE}. */
    static Manifest store(ScriptedScenario script, long op) {
        script.reply(commit(send(script, open(script, 0)), op));
        return existingManifest(script, 0);
    }

    public static UploadHandle open(ScriptedScenario script, int through) {
        UploadHandle upload = node(script, through).upload(Key.of(script.key()));
        expectSuccess(script.reply(upload.open(CALL)));
        return upload;
    }

    public static UploadHandle send(ScriptedScenario script, UploadHandle upload) {
        byte[] value = VALUE.getBytes(StandardCharsets.US_ASCII);
        for (int from = 0; from < value.length; from += upload.chunkBytes()) {
            byte[] chunk = Arrays.copyOfRange(value, from, Math.min(value.length, from + upload.chunkBytes()));
            expectSuccess(script.reply(upload.add(chunk, chunk.length, CALL)));
        }
        return upload;
    }

    public static CompletableFuture<WriteOutcome> commit(UploadHandle upload, long op) {
        return upload.commit(commit(op), CALL);
    }

    private static Commit commit(long op) {
        return new Commit(new OpId(1, op), Conditions.NONE, "text/plain", "", null);
    }

    /** Asserts that a download returns {@link #VALUE}, and closes it. */
    static void mustDownload(ScriptedScenario script, DownloadHandle download, Manifest manifest) {
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        for (int index = 0; index < manifest.chunks(); index++) {
            if (script.reply(download.chunk(index, CALL)) instanceof ChunkOutcome.Found(var bytes, int length)) {
                value.write(bytes.array(), 0, length);
            }
        }
        download.close();
        if (!value.toString(StandardCharsets.US_ASCII).equals(VALUE)) {
            script.contradict("a download returns only \"" + value + "\"");
        }
    }

    static Manifest existingManifest(ScriptedScenario script, int through) {
        return manifest(script, through).orElseThrow(() -> new DidNotHappenError("the key holds a large value"));
    }

    private static Optional<Manifest> manifest(ScriptedScenario script, int through) {
        if (script.reply(script.beginGet(through)) instanceof Read(var value)) {
            return value.flatMap(found -> Manifest.of(found.body()));
        }
        throw new DidNotHappenError("the key is readable");
    }

    public static Node node(ScriptedScenario script, int machine) {
        return script.machine(machine).node().orElseThrow();
    }

    private static void expectSuccess(Optional<NotApplied> failure) {
        if (failure.isPresent()) {
            throw new DidNotHappenError("the upload makes progress: " + failure.get());
        }
    }
}
