/**
 * Per-request options that callers pass to the RPC layer: {@code Call} holds the timeout, and {@code RequestTrace}
 * traces a client request across nodes. Used on the event loop.
 */
@NullMarked
package io.kadmos.dht.call;

import org.jspecify.annotations.NullMarked;
