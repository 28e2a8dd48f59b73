package io.kadmos.simulation;

import java.util.Map;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.runtime.Disk;

/**
 * The space of a simulated disk. It has three limits, like a real volume: the high watermark, the reserve, and the
 * capacity, beyond which the disk completes no write.
 */
final class SimulatedVolume {

    static final long MARGIN_BYTES = 2 << 10;
    static final long RESERVE_BYTES = 32 << 10;
    private static final long UNLIMITED = Long.MAX_VALUE / 2;

    private long usedBytes;
    private long watermark = UNLIMITED;
    private boolean isAboveWatermark;
    private long excessBytes;
    private int refusedWrites;

    /** Shrinks the volume, so that this many bytes remain below the watermark. The number may be negative. */
    void leaveFree(long bytes) {
        watermark = usedBytes + bytes;
    }

    /** Removes all limits. */
    void enlarge() {
        watermark = UNLIMITED;
        isAboveWatermark = false;
    }

    /** Makes the volume report that it is full, as with a low watermark that is far from the reserve. */
    void aboveWatermark(boolean isAbove) {
        isAboveWatermark = isAbove;
        excessBytes = UNLIMITED;
    }

    /** The same, but freeing this many bytes would be enough. */
    void aboveWatermarkBy(long bytes) {
        isAboveWatermark = true;
        excessBytes = bytes;
    }

    void count(Map<RowName, byte[]> entries) {
        usedBytes = 0;
        entries.forEach((name, value) -> replaced(name, null, value));
    }

    void replaced(RowName name, byte @Nullable [] before, byte @Nullable [] after) {
        usedBytes += size(name, after) - size(name, before);
    }

    /** Whether the submitted writes exceed the capacity. */
    boolean refusesWrite() {
        boolean isRefused = usedBytes > watermark + MARGIN_BYTES + RESERVE_BYTES;
        refusedWrites += isRefused ? 1 : 0;
        return isRefused;
    }

    int refusedWrites() {
        return refusedWrites;
    }

    long bytesUntilReserve() {
        return Math.max(0, watermark + MARGIN_BYTES - usedBytes);
    }

    Disk.Usage usage() {
        return new Disk.Usage(usedBytes, 0, isAboveWatermark ? -excessBytes : watermark - usedBytes, false);
    }

    private static long size(RowName name, byte @Nullable [] value) {
        return value == null ? 0 : name.bytes().length + value.length;
    }
}
