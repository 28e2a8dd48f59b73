package io.kadmos.dht.node;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;

import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.StorageReport;

/**
 * A snapshot of the values behind the node's metrics. Immutable and thread-safe.
 *
 * @param nodes the number of known nodes in each state, including this node
 * @param contacts the nodes in the routing table
 * @param slotsHeld the number of slots of which this node is a member
 * @param slotsWithoutQuorum the number of known slots for which this node cannot reach a quorum
 * @param narrowPaths the number of recently probed paths that drop large datagrams
 * @param clockSkew how far this node's clock is ahead of the cluster median
 */
public record Measurements(Readiness.Reason reason, Map<NodeState, Integer> nodes, Contacts contacts,
        NodeStatus.Slots slots, int slotsHeld, int slotsWithoutQuorum, Rows rows, int narrowPaths,
        Duration clockSkew, PlacementStatus placement, Maintenance maintenance) {

    /** Copies the nodes. */
    public Measurements {
        nodes = Map.copyOf(nodes);
    }

    /**
     * The nodes in the routing table.
     *
     * @param live in buckets and not suspect
     * @param silent in buckets and suspect
     * @param replacements in the replacement caches
     */
    public record Contacts(int live, int silent, int replacements) {}

    /**
     * Storage statistics of this node.
     *
     * @param keys the number of rows that hold a value
     * @param tombstones the number of rows that hold a tombstone
     * @param indexed the fraction of keys that can already be listed, from 0 to 1
     * @param isDiskFull whether the volume is above its high watermark
     * @param isDiskStalled whether disk operations are stalled
     */
    public record Rows(long keys, long tombstones, double indexed, boolean isDiskFull, boolean isDiskStalled) {}

    /**
     * Disk space and background work.
     *
     * @param lastScrub when the latest full scrub ended; the epoch if none has since the node started
     */
    public record Maintenance(StorageReport storage, Instant lastScrub, Set<BackgroundTask> stalled) {}
}
