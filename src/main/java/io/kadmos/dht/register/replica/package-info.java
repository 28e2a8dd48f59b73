/**
 * The replica side of the registers (protocol.md R2, R5, R14, R15). {@code Acceptor} and {@code ReplicaServer}
 * implement the CASPaxos acceptor, {@code RangeServer} lists keys, and {@code KeyChangeServer} reports changes. Event
 * loop only.
 */
@NullMarked
package io.kadmos.dht.register.replica;

import org.jspecify.annotations.NullMarked;
