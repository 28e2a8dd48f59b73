/**
 * Stores a node's data in RocksDB. {@link RocksDisk} has its own threads and returns results on the event loop. {@link
 * StorageDirectory} locks and identifies the data directory.
 */
@NullMarked
package io.kadmos.platform.rocksdb;

import org.jspecify.annotations.NullMarked;
