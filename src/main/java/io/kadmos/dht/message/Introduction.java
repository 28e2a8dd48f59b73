package io.kadmos.dht.message;

import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.NodeState;

/**
 * How a node describes itself to others. Its node id follows from the cluster's name and the node's name; the receiver
 * checks that this is the id of the datagram's sender. A text that is too long is an {@link IllegalArgumentException}.
 *
 * @param incarnation how many times the node started with this disk, this start included
 * @param advertised the address at which the node wants to be reached
 * @param clusterId the cluster that the node belongs to, or null while the node is blank
 * @param wallMillis the node's time of day, in milliseconds since 1970
 * @param release the version of the node's software, for operators
 * @param start a random number that the process drew at its start, so that two processes on copies of one disk differ;
 *     0 if the node is of an older release, which tells none
 * @param isRestored whether the node knows that its cluster has imported a backup of another cluster
 */
public record Introduction(String nodeName, DiskId disk, long incarnation, Endpoint advertised, @Nullable Id clusterId,
        NodeState state, long wallMillis, String release, long start, boolean isRestored) {

    /** The longest node name, in UTF-8 bytes. */
    public static final int MAX_NAME_BYTES = 253;
    /** The longest release text, in UTF-8 bytes. */
    public static final int MAX_RELEASE_BYTES = 63;

    /** Checks the length of both texts, and that everything but the cluster id is there. */
    public Introduction {
        if (nodeName.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES
                || release.getBytes(StandardCharsets.UTF_8).length > MAX_RELEASE_BYTES) {
            throw new IllegalArgumentException("node name or release is too long: " + nodeName + ", " + release);
        }
        Bounds.notNegative(incarnation, "incarnation");
        Objects.requireNonNull(disk);
        Objects.requireNonNull(advertised);
        Objects.requireNonNull(state);
    }

    /** Whether two introductions come from two processes, whatever disk each of them has. */
    public boolean isOfAnotherProcess(Introduction other) {
        return !disk.equals(other.disk) || (start != 0 && other.start != 0 && start != other.start);
    }

    /** The same introduction with the number of a start. */
    public Introduction ofStart(long number) {
        return new Introduction(nodeName, disk, incarnation, advertised, clusterId, state, wallMillis, release, number,
                isRestored);
    }

    /** The same introduction, of a node whose cluster was restored. */
    public Introduction restored() {
        return new Introduction(nodeName, disk, incarnation, advertised, clusterId, state, wallMillis, release, start,
                true);
    }

    /** The same introduction, of a process that has given way to another one with its disk. */
    public Introduction ofOneGone() {
        return new Introduction(nodeName, disk, incarnation, advertised, clusterId, NodeState.GONE, wallMillis, release,
                start, isRestored);
    }
}
