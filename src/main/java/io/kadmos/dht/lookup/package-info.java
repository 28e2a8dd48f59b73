/**
 * Iterative Kademlia lookups, which find the k nodes closest to a point by querying successively closer nodes, and can
 * also search for a value on the way (Kademlia §2.3; protocol.md W13). {@code Lookup} is the state machine and performs
 * no I/O; {@code LookupDriver} sends the requests. Event loop only.
 */
@NullMarked
package io.kadmos.dht.lookup;

import org.jspecify.annotations.NullMarked;
