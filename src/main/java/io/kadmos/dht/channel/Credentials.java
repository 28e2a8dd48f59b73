package io.kadmos.dht.channel;

import java.util.Objects;

import io.kadmos.dht.id.Id;

/**
 * A node's identity and the keys that prove its cluster membership (protocol.md W1).
 *
 * @param keyring the initial keys; see {@link Channel#replace}
 */
public record Credentials(String clusterName, Id self, Keyring keyring) {

    /** All parts are required. */
    public Credentials {
        Objects.requireNonNull(clusterName);
        Objects.requireNonNull(self);
        Objects.requireNonNull(keyring);
    }
}
