package io.kadmos.dht.channel;

import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.DiskId;

/**
 * What one sender instance has shown about itself in a handshake (protocol.md W18). An instance belongs to one process,
 * whose disk never changes, and which joins a cluster at most once. A node ID or an address has neither property.
 */
public final class SenderInstance {

    private @Nullable Identity identity;

    /**
     * The identity of a process.
     *
     * @param cluster null if the process was blank; it may have joined any cluster since
     */
    public record Identity(String name, DiskId disk, @Nullable Id cluster) {}

    /** Records a handshake message of this instance. A delayed one does not make the instance blank again. */
    public void show(Identity shown) {
        if (identity == null || identity.cluster() == null) {
            identity = shown;
        }
    }

    /** Null until a handshake message of this instance has arrived. */
    public @Nullable Identity identity() {
        return identity;
    }
}
