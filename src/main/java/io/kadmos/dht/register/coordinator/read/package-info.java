/**
 * Reads of one key. {@code ReadRun} sends the requests, and {@code QuorumRead} decides without I/O whether a quorum
 * agrees (protocol.md R8). Event loop only.
 */
@NullMarked
package io.kadmos.dht.register.coordinator.read;

import org.jspecify.annotations.NullMarked;
