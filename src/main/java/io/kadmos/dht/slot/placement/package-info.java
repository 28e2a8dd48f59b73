/**
 * Balanced placement as a pure function of the nodes and their zones (protocol.md C12). {@code Shares} computes how
 * many slots each node may hold, and {@code Targets} assigns the slots.
 */
@NullMarked
package io.kadmos.dht.slot.placement;

import org.jspecify.annotations.NullMarked;
