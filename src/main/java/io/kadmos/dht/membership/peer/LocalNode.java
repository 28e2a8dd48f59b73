package io.kadmos.dht.membership.peer;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Announcement;
import io.kadmos.dht.message.Introduction;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeState;

/**
 * The identity of this node, which is fixed while it runs. Immutable and thread-safe.
 *
 * @param asMember this node with its disk
 * @param incarnation how many times the node has started with this disk, including this start
 * @param advertised the address at which other nodes should reach this node
 * @param release the software version, for operators
 * @param start a random number generated at process start
 */
public record LocalNode(String clusterName, String nodeName, Member asMember, long incarnation, Endpoint advertised,
        String release, long start) {

    /** The id of this node. */
    public Id id() {
        return asMember.node();
    }

    /** The disk of this node. */
    public DiskId disk() {
        return asMember.disk();
    }

    /** The id of a node of this cluster, by its name. */
    public Id idOf(String otherName) {
        return Id.ofNode(clusterName, otherName);
    }

    /** This node at its advertised address. */
    public Contact contact() {
        return new Contact(id(), advertised);
    }

    /** The same node at another advertised address. */
    public LocalNode at(Endpoint endpoint) {
        return new LocalNode(clusterName, nodeName, asMember, incarnation, endpoint, release, start);
    }

    /** How this node introduces itself at this moment. */
    public Introduction introduction(@Nullable Id clusterId, NodeState state, Instant wallTime) {
        return new Introduction(nodeName, disk(), incarnation, advertised, clusterId, state, wallTime.toEpochMilli(),
                release, start, false, Announcement.NONE);
    }
}
