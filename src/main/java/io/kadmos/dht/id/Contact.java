package io.kadmos.dht.id;

import java.util.Objects;

/**
 * A node ID and the UDP endpoint at which the node is expected. The endpoint is only a hint until the node has
 * responded from it (protocol.md W12).
 */
public record Contact(Id id, Endpoint endpoint) {

    /** Both parts are required. */
    public Contact {
        Objects.requireNonNull(id);
        Objects.requireNonNull(endpoint);
    }

    /** A contact for whichever node is at an endpoint. Its node ID is unknown until it responds. */
    public static Contact unidentified(Endpoint endpoint) {
        return new Contact(Id.ZERO, endpoint);
    }

    /** Whether the id of the node is known. */
    public boolean isIdentified() {
        return !id.equals(Id.ZERO);
    }

    @Override
    public String toString() {
        return id.shortHex() + "@" + endpoint;
    }
}
