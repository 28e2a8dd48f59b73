/**
 * What a node stores through the disk port. {@code Rows} holds the registers behind a cache, {@code SlotStates} the
 * state of each slot, {@code NodeMetadata} what the node persists about itself, and {@code KeyOrder} and
 * {@code Expiries} two indexes. {@code Layout} defines the keys on the disk. A row changes in memory at once and on the
 * disk later, so a caller waits until it is durable before revealing it (protocol.md R5). Event loop only.
 */
@NullMarked
package io.kadmos.dht.storage;

import org.jspecify.annotations.NullMarked;
