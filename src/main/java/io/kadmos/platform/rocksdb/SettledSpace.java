package io.kadmos.platform.rocksdb;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Estimates free space without brief dips. A flush or compaction holds data twice until it ends, and the reserve
 * provides for that, so it must not make a write fail. A recent measurement therefore still counts, less the bytes
 * written since. Not thread-safe.
 */
final class SettledSpace {

    static final long WINDOW_NANOS = Duration.ofSeconds(5).toNanos();

    /** Oldest first, with decreasing capacities. */
    private final Deque<Sample> samples = new ArrayDeque<>();
    private long writtenBytes;

    /** The capacity is the sum of the free bytes and of all bytes written until then. */
    private record Sample(long nanos, long capacity) {}

    void written(long bytes) {
        writtenBytes += bytes;
    }

    /** Records a measurement, and returns the estimate. */
    long estimate(long freeBytes, long nowNanos) {
        Sample latest = new Sample(nowNanos, freeBytes + writtenBytes);
        samples.removeIf(each -> each.capacity <= latest.capacity || nowNanos - each.nanos > WINDOW_NANOS);
        samples.addLast(latest);
        return samples.getFirst().capacity - writtenBytes;
    }
}
