/**
 * Snapshots of the whole cluster for backups (protocol.md K1 to K5). {@code SnapshotRun} makes all nodes take one at
 * the same moment, {@code SnapshotServer} keeps them, and {@code ClusterSnapshot} reads them. Event loop only.
 */
@NullMarked
package io.kadmos.dht.register.backup;

import org.jspecify.annotations.NullMarked;
