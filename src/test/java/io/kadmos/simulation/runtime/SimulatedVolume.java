package io.kadmos.simulation.runtime;

import java.util.Map;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.runtime.Disk;

/**
 * The space of a simulated disk. It has three limits, like a real volume: the high watermark, the reserve, and the
 * capacity, beyond which the disk completes no write.
 */
public final class SimulatedVolume {

    public static final long MARGIN_BYTES = 2 << 10;
    public static final long RESERVE_BYTES = 32 << 10;
    private static final long UNLIMITED = Long.MAX_VALUE / 2;

    private boolean deniesBodies;
    private long usedBytes;
    private long watermark = UNLIMITED;
    private boolean isAboveWatermark;
    private boolean hasLostSpace;
    private long excessBytes;
    private int refusedWrites;
    private int reportedScale = 1;

    /** A disk that reports the space of a volume. */
    interface Mounted extends Disk {

        SimulatedVolume volume();

        @Override
        default boolean isFull() {
            return usage().freeBytes() <= 0;
        }

        @Override
        default long bytesUntilReserve() {
            return volume().bytesUntilReserve();
        }

        @Override
        default long bytesForRewrites() {
            return volume().bytesForRewrites();
        }

        @Override
        default Usage usage() {
            return volume().usage();
        }
    }

    /** Shrinks the volume, so that this many bytes remain below the watermark. The number may be negative. */
    public void leaveFree(long bytes) {
        watermark = usedBytes + bytes;
    }

    /** Reports each used byte as this many, to stand in for more data than a simulation can hold. */
    public void scaleUsedBytes(int factor) {
        reportedScale = factor;
    }

    /** Leaves no space outside the reserve, while the reported usage stays, as it does until the next report. */
    public void loseSpaceUnnoticed(boolean isLost) {
        hasLostSpace = isLost;
    }

    /** Removes all limits. */
    public void enlarge() {
        watermark = UNLIMITED;
        isAboveWatermark = false;
    }

    /** Makes the volume report that it is full, as with a low watermark that is far from the reserve. */
    void aboveWatermark(boolean isAbove) {
        isAboveWatermark = isAbove;
        excessBytes = UNLIMITED;
    }

    /** The same, but freeing this many bytes would be enough. */
    public void aboveWatermarkBy(long bytes) {
        isAboveWatermark = true;
        excessBytes = bytes;
    }

    public void count(Map<RowName, byte[]> entries) {
        usedBytes = 0;
        entries.forEach((name, value) -> replaced(name, null, value));
    }

    public void replaced(RowName name, byte @Nullable [] before, byte @Nullable [] after) {
        usedBytes += size(name, after) - size(name, before);
    }

    /** Whether the submitted writes exceed the capacity. */
    boolean refusesWrite() {
        boolean isRefused = usedBytes > watermark + MARGIN_BYTES + RESERVE_BYTES;
        refusedWrites += isRefused ? 1 : 0;
        return isRefused;
    }

    public int refusedWrites() {
        return refusedWrites;
    }

    long bytesUntilReserve() {
        return hasLostSpace ? 0 : Math.max(0, watermark + MARGIN_BYTES - usedBytes);
    }

    long bytesForRewrites() {
        return watermark + MARGIN_BYTES + RESERVE_BYTES / 2 - usedBytes;
    }

    public Disk.Usage usage() {
        return new Disk.Usage(usedBytes * reportedScale, 0, isAboveWatermark ? -excessBytes : watermark - usedBytes,
                false);
    }

    private static long size(RowName name, byte @Nullable [] value) {
        return value == null ? 0 : name.bytes().length + value.length;
    }

    /** Sets whether the files of the values that are stored apart from their rows cannot be opened. */
    public void denyBodies(boolean denies) {
        deniesBodies = denies;
    }

    boolean denies(RowName name) {
        return deniesBodies && name.isBody();
    }
}
