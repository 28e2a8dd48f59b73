package io.kadmos.dht.record;

/**
 * How a node uses its disk space (protocol.md S2). Immutable and thread-safe.
 *
 * @param reclaimableBytes the part of the used bytes that belongs to replaced, deleted, expired or abandoned values
 * @param freeBytes how many more bytes fit before the node rejects writes
 */
public record StorageReport(long usedBytes, long reclaimableBytes, long freeBytes) {

    /** Checks that no size is negative. */
    public StorageReport {
        if (usedBytes < 0 || reclaimableBytes < 0 || freeBytes < 0) {
            throw new IllegalArgumentException(
                    "sizes must not be negative: " + usedBytes + ", " + reclaimableBytes + ", " + freeBytes);
        }
    }

    /** Whether the node rejects writes that need space. */
    public boolean isFull() {
        return freeBytes == 0;
    }

    /** Whether garbage takes more than a third of the space that live data leaves, so that it must be freed now. */
    public boolean isShort() {
        return reclaimableBytes > freeBytes / 2;
    }
}
