/**
 * Request-response messaging between two nodes: request IDs, adaptive retransmission (RFC 6298), deadlines, duplicate
 * detection and concurrency limits (protocol.md W8–W11). {@code Rpc} is the entry point, {@code RpcClient} sends
 * requests, and {@code RpcServer} dispatches them to handlers. Event loop only.
 */
@NullMarked
package io.kadmos.dht.rpc;

import org.jspecify.annotations.NullMarked;
