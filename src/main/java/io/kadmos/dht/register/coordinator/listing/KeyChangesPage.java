package io.kadmos.dht.register.coordinator.listing;

import java.util.List;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.register.KeyChange;

/**
 * The current states of the changed keys at the start of a range. Immutable.
 *
 * @param changes in key order, without a position
 * @param left the rest of the range; null if there is none
 */
public record KeyChangesPage(List<KeyChange> changes, @Nullable KeyRange left) {

    /** Copies the changes. */
    public KeyChangesPage {
        changes = List.copyOf(changes);
    }
}
