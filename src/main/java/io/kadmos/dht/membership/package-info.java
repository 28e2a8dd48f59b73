/**
 * Which nodes are in the cluster: handshakes, joining, failure detection and the maintenance of the k-buckets
 * (protocol.md §11). A node enters the address book only after it has responded to a request at its address. Failure
 * detection decides which node is asked first, never what a quorum is. Every table has a size limit. Event loop only.
 */
@NullMarked
package io.kadmos.dht.membership;

import org.jspecify.annotations.NullMarked;
