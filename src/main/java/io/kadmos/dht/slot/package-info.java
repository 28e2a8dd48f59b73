/**
 * The configuration of every slot, and whether this node serves a slot in an epoch (protocol.md §5). {@code SlotTable}
 * holds the states and performs the epoch check, and {@code DiskTrust} decides whether the disk may be relied on.
 * {@code ConfigurationGossip} and {@code SlotLocator} find newer configurations. Event loop only.
 */
@NullMarked
package io.kadmos.dht.slot;

import org.jspecify.annotations.NullMarked;
