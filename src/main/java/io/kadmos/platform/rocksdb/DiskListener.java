package io.kadmos.platform.rocksdb;

import java.time.Duration;

import io.kadmos.dht.storage.StorageException;

/** Receives the writes and the failure of a disk, on threads of the disk. Must not block. */
@FunctionalInterface
public interface DiskListener {

    /** Called when a write fails. The durable state is unknown from then on, so the process must exit. */
    void failed(StorageException failure);

    /** Called when a group of batches has been written, and fsynced if the settings require it. */
    default void written(Duration elapsed) {}
}
