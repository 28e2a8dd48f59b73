/**
 * Implements the ports of {@code dht.runtime}. {@link MemoryDisk} needs only the JDK; the subpackages are the only
 * users of Vert.x, RocksDB and Conscrypt.
 */
@NullMarked
package io.kadmos.platform;

import org.jspecify.annotations.NullMarked;
