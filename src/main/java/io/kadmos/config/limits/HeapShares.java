package io.kadmos.config.limits;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.channel.Channel;
import io.kadmos.dht.record.Body;

/**
 * Divides the Java heap among the components that buffer client or peer data. A fixed amount is reserved for the
 * program itself. Each component gets a share of the rest and rejects work that would exceed it. The shares add up to
 * only nine sixteenths, because in a small heap the GC rounds a 1 MiB value up to twice its size, and garbage needs
 * space too.
 *
 * @param clientBytes for incoming request bodies, and for values that clients have not read yet
 * @param streamedChunks the maximum number of chunks that uploads and downloads of large values hold
 * @param valuesUnderWay the maximum number of values of unknown size in flight to the gateway
 * @param reassemblyBytes for partially received large messages
 * @param sendingBytes for large outgoing messages
 * @param diskQueueBytes for queued disk writes
 * @param rowCacheBytes for the row cache
 * @param memoryDiskBytes for the entries of the memory engine, instead of the three above
 * @param backupValues the maximum number of values that an export or import holds at once
 * @param connections the maximum number of client connections, each with its web server buffers
 * @param connectionBytes for connections and change streams together
 * @param blockCacheBytes for the block cache, which is off-heap but sized in proportion to the heap
 */
public record HeapShares(long clientBytes, int streamedChunks, int valuesUnderWay, int reassemblyBytes,
        int sendingBytes,
        long diskQueueBytes,
        long rowCacheBytes, long memoryDiskBytes, int backupValues, int connections, long connectionBytes,
        long blockCacheBytes) {

    /**
     * With a smaller heap, a node logs a warning and uses the shares of this size. {@code -Xmx64m} is enough for a
     * single node with 1 MiB values; the JVM reports up to 4 MiB less than that.
     */
    static final long MIN_BYTES = 60L << 20;

    private static final Logger LOG = LoggerFactory.getLogger(HeapShares.class);
    /** Classes, beans, connection buffers and per-request allocations other than values: measured, rounded up. */
    private static final long PROGRAM_BYTES = 32L << 20;
    /**
     * A connection with an active request uses 48 KiB, or up to 127 KiB with the maximum number of headers. A small
     * body or value adds up to 16 KiB.
     */
    private static final long CONNECTION_BYTES = 80 << 10;
    /** An idle stream takes 88 KiB, or 164 KiB with TLS: measured, rounded up. */
    private static final long STREAM_BYTES = 96 << 10;
    private static final long TLS_STREAM_BYTES = 176 << 10;
    private static final long MIB = 1 << 20;
    /** Upper limits, beyond which more memory does not improve performance. */
    private static final long MAX_FOR_CLIENTS = 1L << 30;
    private static final long MAX_FOR_MESSAGES = 64L << 20;
    private static final long MAX_FOR_ROWS = 32L << 20;
    private static final long MIN_FOR_BLOCKS = 16L << 20;
    private static final long MAX_FOR_BLOCKS = 1L << 30;
    private static final long MAX_VALUES = 512;
    private static final long MAX_FOR_BACKUP = 16;

    /** The shares of the smallest supported heap. */
    public static HeapShares smallest() {
        return of(MIN_BYTES);
    }

    /** Computes the shares for a node that may use the given number of heap bytes. */
    public static HeapShares of(long availableBytes) {
        if (availableBytes < MIN_BYTES) {
            LOG.warn("a heap of {} MiB may run out under load; set -Xmx64m or more, or give the container at least 128"
                    + " MiB (see also kadmos.limits.heap-share)", availableBytes / MIB);
        }
        long heapBytes = Math.max(availableBytes, MIN_BYTES);
        long rest = heapBytes - PROGRAM_BYTES;
        long sixteenth = rest / 16;
        return new HeapShares(
                Math.min(2 * sixteenth, MAX_FOR_CLIENTS),
                (int) Math.clamp(2 * sixteenth / Body.MAX_VALUE_BYTES, 2, MAX_VALUES),
                (int) Math.clamp(sixteenth / Body.MAX_VALUE_BYTES, 1, MAX_VALUES),
                (int) Math.clamp(sixteenth, Channel.MAX_MESSAGE_BYTES, MAX_FOR_MESSAGES),
                (int) Math.clamp(sixteenth, 2L * Channel.MAX_MESSAGE_BYTES, MAX_FOR_MESSAGES),
                Math.min(sixteenth, MAX_FOR_MESSAGES),
                Math.min(sixteenth, MAX_FOR_ROWS),
                4 * sixteenth,
                (int) Math.clamp(sixteenth / Body.MAX_VALUE_BYTES / 2, 1, MAX_FOR_BACKUP),
                (int) Math.min(rest / 3 / CONNECTION_BYTES, Integer.MAX_VALUE),
                rest / 12 * 5,
                Math.clamp(heapBytes / 8, MIN_FOR_BLOCKS, MAX_FOR_BLOCKS));
    }

    /** The maximum number of connections including streams. A stream keeps the buffers of its request. */
    int connectionsWithStreams() {
        return (int) Math.min(connectionBytes / CONNECTION_BYTES, Integer.MAX_VALUE);
    }

    /** The maximum number of change streams. They may use half of the memory for connections. */
    public int followers(boolean hasTls) {
        return (int) Math.min(connectionBytes / 2 / (hasTls ? TLS_STREAM_BYTES : STREAM_BYTES), Integer.MAX_VALUE);
    }
}
