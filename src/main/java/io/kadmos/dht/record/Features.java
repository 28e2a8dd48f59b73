package io.kadmos.dht.record;

/** Which features are on at this node (protocol.md U1). Thread-safe, and cheap enough to call for every request. */
@FunctionalInterface
public interface Features {

    /** Whether the feature is on. A feature whose state is unknown is off. */
    boolean isOn(Feature feature);

    /**
     * Whether the feature is off only because this node has not heard from every member since it started. Work that
     * would undo the feature's effects should wait meanwhile.
     */
    default boolean isUndecided(Feature feature) {
        return false;
    }
}
