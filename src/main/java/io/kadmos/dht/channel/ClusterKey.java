package io.kadmos.dht.channel;

import io.kadmos.dht.record.Bytes;

/** A secret that proves cluster membership, and the 16-bit key ID that datagrams carry (protocol.md W4). */
record ClusterKey(int id, Bytes secret) {

    /** The key id only, never the secret. */
    @Override
    public String toString() {
        return "key " + Integer.toHexString(id);
    }
}
