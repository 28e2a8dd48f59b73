package io.kadmos.dht.record;

import java.util.Objects;

/** A slot and the newest succession of it that a node knows. */
public record SlotTransition(Slot slot, ConfigurationTransition transition) {

    /** Both parts are required. */
    public SlotTransition {
        Objects.requireNonNull(slot);
        Objects.requireNonNull(transition);
    }
}
