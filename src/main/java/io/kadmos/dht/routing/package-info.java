/**
 * The Kademlia routing table (Kademlia §2.2, §2.4, §4.1; protocol.md §11). {@code RoutingTable} performs no I/O: it
 * returns which contact to ping, and takes the time as a parameter. Invariants: no bucket holds more than k contacts,
 * the node's own ID is never among them, and every contact responded from its endpoint before it was added. Event loop
 * only.
 */
@NullMarked
package io.kadmos.dht.routing;

import org.jspecify.annotations.NullMarked;
