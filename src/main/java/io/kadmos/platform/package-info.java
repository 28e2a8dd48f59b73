/**
 * Implements the ports of {@code dht.runtime} with Vert.x, RocksDB and the file system; no other package uses Vert.x or
 * RocksDB. The main classes are {@link VertxEventLoop}, {@link UdpTransport}, {@link RocksDisk} and
 * {@link StorageDirectory}. The loop, socket and timers share one Vert.x context. The disk has its own threads and
 * returns results on the loop.
 */
@NullMarked
package io.kadmos.platform;

import org.jspecify.annotations.NullMarked;
