package io.kadmos.dht.record;

import java.util.Objects;

/** A slot and its newest configuration transition known to a node. */
public record SlotTransition(Slot slot, ConfigurationTransition transition) {

    /** Both parts are required. */
    public SlotTransition {
        Objects.requireNonNull(slot);
        Objects.requireNonNull(transition);
    }
}
