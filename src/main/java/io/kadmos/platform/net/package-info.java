/**
 * Connects a node to its peers: the socket, seed resolution and native encryption. {@link VertxEventLoop}, its timers
 * and {@link UdpTransport} share one Vert.x context.
 */
@NullMarked
package io.kadmos.platform.net;

import org.jspecify.annotations.NullMarked;
