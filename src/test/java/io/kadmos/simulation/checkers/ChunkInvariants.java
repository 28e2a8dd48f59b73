package io.kadmos.simulation.checkers;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.UploadId;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.World;

/**
 * Invariants of large values: a manifest is proposed only when a quorum holds each of its chunks, no read finds a
 * manifest after one of its chunks was deleted, and at rest only the current values have chunks and upload records.
 */
public final class ChunkInvariants {

    private final World world;
    private final Cluster cluster;
    /** The keys of all upload records and chunks that any disk has seen. */
    private final Set<Key> keys = new TreeSet<>();
    private final Set<Key> owners = new TreeSet<>();
    private final Set<UploadId> proposed = new HashSet<>();
    /** When the deletion of an upload's chunks began. */
    private final Map<UploadId, Long> deletedAt = new HashMap<>();
    /** When {@link #checkGarbageAge} first found that no manifest names an upload. */
    private final Map<UploadId, Long> garbageSince = new HashMap<>();

    public ChunkInvariants(World world, Cluster cluster) {
        this.world = world;
        this.cluster = cluster;
    }

    /** Checks a record that was submitted to a disk. */
    public void written(Key key, StoredRecord record) {
        if (key.isOfUpload()) {
            keys.add(key);
            if (key.isChunk() && isDelete(record)) {
                deletedAt.putIfAbsent(UploadId.of(key).orElseThrow(), world.scheduler().nowNanos());
            }
        }
        Manifest.of(record.body()).filter(manifest -> proposed.add(manifest.upload())).ifPresent(manifest -> {
            owners.add(key);
            for (int index = 0; index < manifest.chunks() && !deletedAt.containsKey(manifest.upload()); index++) {
                if (cluster.durable(manifest.upload().chunkKey(index)).stream().noneMatch(ChunkInvariants::isHeld)) {
                    world.findings().add(key, "the manifest is proposed before chunk " + index + " is durable");
                }
            }
        });
    }

    /** A round that finds no row also writes a tombstone, but adds no entry to the write history. */
    private static boolean isDelete(StoredRecord record) {
        return record.header().tombstone() && record.header().history().newest().stream().map(AppliedOp::version)
                .anyMatch(record.header().version()::equals);
    }

    private static boolean isHeld(ReplicaInvariants.Durable durable) {
        return durable.copies().stream().filter(copy -> !copy.header().tombstone()).count() >= durable.needed();
    }

    /** Checks a manifest that a read has returned. */
    public void read(Key key, Manifest manifest, long calledAt) {
        if (deletedAt.getOrDefault(manifest.upload(), Long.MAX_VALUE) < calledAt) {
            world.findings().add(key, "a read finds upload " + manifest.upload() + " after its chunks were deleted");
        }
    }

    /** Whether a collector has begun to delete the chunks of an upload. */
    public boolean isCollected(UploadId upload) {
        return deletedAt.containsKey(upload);
    }

    /** The uploads of which a member still holds a chunk or the upload record, although no manifest names them. */
    public List<UploadId> garbage() {
        Set<UploadId> named = owners.stream().flatMap(key -> held(key).stream())
                .flatMap(record -> Manifest.of(record.body()).stream()).map(Manifest::upload)
                .collect(Collectors.toSet());
        return keys.stream().filter(key -> !named.contains(UploadId.of(key).orElseThrow()) && !held(key).isEmpty())
                .map(key -> UploadId.of(key).orElseThrow()).distinct().toList();
    }

    /** Checks that no upload has been garbage for longer than a limit. Must be called regularly while clients run. */
    public void checkGarbageAge(Duration limit) {
        long now = world.scheduler().nowNanos();
        List<UploadId> garbage = garbage();
        garbageSince.keySet().retainAll(Set.copyOf(garbage));
        garbage.stream().filter(upload -> now - garbageSince.computeIfAbsent(upload, _ -> now) > limit.toNanos())
                .findFirst().ifPresent(upload -> world.findings()
                        .add(upload + " is one of " + garbage.size() + " unused uploads, and older than " + limit));
    }

    private List<StoredRecord> held(Key key) {
        return cluster.members(key).stream().filter(Machine::isServing)
                .flatMap(machine -> cluster.durable(machine, key).stream())
                .filter(record -> !record.header().tombstone()).toList();
    }
}
