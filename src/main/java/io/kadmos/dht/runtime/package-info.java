/**
 * The interfaces through which the core reaches the machine: {@code EventLoop} with its two clocks, {@code Transport}
 * for datagrams, {@code Disk} and {@code Seeds}. The {@code platform} package implements them with Vert.x and RocksDB,
 * and the test simulator implements them deterministically from a seed. The core calls them on the event loop unless
 * the Javadoc says otherwise.
 */
@NullMarked
package io.kadmos.dht.runtime;

import org.jspecify.annotations.NullMarked;
