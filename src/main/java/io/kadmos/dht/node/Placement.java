package io.kadmos.dht.node;

import java.util.List;
import java.util.Optional;

import io.kadmos.dht.id.Distance;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.Version;

/**
 * Where a key is placed: its id, its slot, the epoch, and what each member of the slot holds, nearest member first.
 * Immutable and thread-safe.
 *
 * @param skipped the nodes that are nearer to the slot than its farthest member and are not members, nearest first
 */
public record Placement(Id id, Slot slot, int epoch, List<Replica> replicas, List<Skipped> skipped) {

    /** Copies the lists. */
    public Placement {
        replicas = List.copyOf(replicas);
        skipped = List.copyOf(skipped);
    }

    /**
     * A member of the slot.
     *
     * @param name empty if this node does not know it
     * @param distance between the key and the member
     * @param version of the value that the member holds; empty if it holds none or did not respond
     */
    public record Replica(String name, Id id, Distance distance, NodeState state, Optional<Version> version,
            Optional<String> zone) {}

    /**
     * A nearer node that does not hold the slot.
     *
     * @param distance between the key and the node
     */
    public record Skipped(String name, Id id, Distance distance, Optional<String> zone, Reason reason) {

        /** Why the node does not hold the slot. */
        public enum Reason {
            /** Nearer nodes already hold as many copies as the node's zone may have. */
            ZONE,
            /** The node has reached its bound with slots that are nearer to it. */
            SHARE,
            /** The node is joining, draining, unreachable, or has been down too much recently. */
            NOT_READY,
            /** The node should hold the slot, but its disk is above the high watermark. */
            DISK_FULL,
            /** The node should hold the slot, and the move has not happened yet. */
            PENDING
        }
    }
}
