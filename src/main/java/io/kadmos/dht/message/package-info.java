/**
 * The messages between nodes and their wire format (protocol.md §3, §11). {@code Request} and {@code Response} list all
 * message types, which are immutable and thread-safe. {@code MessageCodec} belongs to the event loop. It decodes
 * arbitrary bytes into either a valid message or an error, and never allocates memory based on an unchecked length.
 */
@NullMarked
package io.kadmos.dht.message;

import org.jspecify.annotations.NullMarked;
