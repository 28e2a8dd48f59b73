/**
 * Tracks which nodes are in the cluster (protocol.md §11). {@code Membership} is the entry point, {@code Handshake}
 * verifies peers, {@code Join} discovers them and {@code Liveness} detects failures. A node enters the address book
 * only after it has responded to a request at its address. Failure detection decides which node is asked first, never
 * what a quorum is. Every table has a size limit. Event loop only.
 */
@NullMarked
package io.kadmos.dht.membership;

import org.jspecify.annotations.NullMarked;
