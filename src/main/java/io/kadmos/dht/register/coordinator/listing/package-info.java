/**
 * Listings of keys. {@code RangeRun} lists keys in order across all slots (protocol.md R21), {@code KeyChangesRun}
 * lists recently changed keys, and {@code ListRun} lists one slot. Event loop only.
 */
@NullMarked
package io.kadmos.dht.register.coordinator.listing;

import org.jspecify.annotations.NullMarked;
