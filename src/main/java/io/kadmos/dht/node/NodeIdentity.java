package io.kadmos.dht.node;

import io.kadmos.dht.channel.Keyring;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.DiskId;

/**
 * The names, disk and keys of a node. Immutable and thread-safe.
 *
 * @param advertised the address at which other nodes reach it
 * @param release its version, for operators
 * @param keyring encrypts and decrypts its datagrams
 */
public record NodeIdentity(String clusterName, String nodeName, DiskId disk, Endpoint advertised, String release,
        Keyring keyring) {

    /** The node ID, derived from the cluster name and the node name. */
    public Id id() {
        return Id.ofNode(clusterName, nodeName);
    }
}
