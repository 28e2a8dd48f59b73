package io.kadmos.config;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.channel.Channel;
import io.kadmos.dht.record.Body;

/**
 * How a node divides Java's heap among everything that holds bytes of clients or peers. What the program itself needs
 * comes off first; of the rest each holder has a share, which it never exceeds, and what does not fit is refused. All
 * shares together take seven sixteenths: the collector rounds a value of a mebibyte up to twice its length where the
 * heap is small, and needs room for what was let go.
 *
 * @param clientBytes for bodies of requests as they arrive, and for values until clients have taken them
 * @param valuesUnderWay how many values of unknown size may be on their way to the gateway at once
 * @param reassemblyBytes for large messages of peers that have not arrived whole
 * @param sendingBytes for large messages to peers
 * @param diskQueueBytes for what waits for the disk
 * @param rowCacheBytes for rows in memory
 * @param memoryDiskBytes for the entries of the memory engine, instead of the three above
 * @param backupValues how many values an export or import may hold at once
 * @param connections how many connections of clients there may be, each with the buffers of the web server
 * @param connectionBytes for connections and streams of changes together
 * @param blockCacheBytes for what was read from the disk: beside the heap, and in proportion to it
 */
record HeapShares(long clientBytes, int valuesUnderWay, int reassemblyBytes, int sendingBytes, long diskQueueBytes,
        long rowCacheBytes, long memoryDiskBytes, int backupValues, int connections, long connectionBytes,
        long blockCacheBytes) {

    /**
     * With less, a node warns and uses the shares of this size. {@code -Xmx64m} is enough for a single node with values
     * of 1 MiB. The collectors report up to 4 MiB less than that.
     */
    static final long LEAST_BYTES = 60L << 20;

    private static final Logger LOG = LoggerFactory.getLogger(HeapShares.class);
    /** Classes, beans, buffers of connections, and what a request allocates besides its value: measured, rounded up. */
    private static final long PROGRAM_BYTES = 32L << 20;
    /** What a connection takes while a request on it is served: 48 KiB, up to 127 with as many headers as may be. */
    private static final long CONNECTION_BYTES = 80 << 10;
    /** An idle stream takes 88 KiB, or 164 KiB with TLS: measured, rounded up. */
    private static final long STREAM_BYTES = 96 << 10;
    private static final long TLS_STREAM_BYTES = 176 << 10;
    private static final long MIB = 1 << 20;
    /** More does not make anything faster. */
    private static final long MOST_FOR_CLIENTS = 1L << 30;
    private static final long MOST_FOR_MESSAGES = 64L << 20;
    private static final long MOST_FOR_ROWS = 32L << 20;
    private static final long LEAST_FOR_BLOCKS = 16L << 20;
    private static final long MOST_FOR_BLOCKS = 1L << 30;
    private static final long MOST_VALUES = 512;
    private static final long MOST_FOR_BACKUP = 16;

    /** The shares of a node that may use so much of the heap. */
    static HeapShares of(long availableBytes) {
        if (availableBytes < LEAST_BYTES) {
            LOG.warn("a heap of {} MiB may run out under load; give Java -Xmx64m or more, or its container 128 MiB or"
                    + " more (see also kadmos.limits.heap-share)", availableBytes / MIB);
        }
        long heapBytes = Math.max(availableBytes, LEAST_BYTES);
        long rest = heapBytes - PROGRAM_BYTES;
        long sixteenth = rest / 16;
        return new HeapShares(
                Math.min(2 * sixteenth, MOST_FOR_CLIENTS),
                (int) Math.clamp(sixteenth / Body.MAX_VALUE_BYTES, 1, MOST_VALUES),
                (int) Math.clamp(sixteenth, Channel.MAX_MESSAGE_BYTES, MOST_FOR_MESSAGES),
                (int) Math.clamp(sixteenth, 2L * Channel.MAX_MESSAGE_BYTES, MOST_FOR_MESSAGES),
                Math.min(sixteenth, MOST_FOR_MESSAGES),
                Math.min(sixteenth, MOST_FOR_ROWS),
                4 * sixteenth,
                (int) Math.clamp(sixteenth / Body.MAX_VALUE_BYTES / 2, 1, MOST_FOR_BACKUP),
                (int) Math.min(rest / 3 / CONNECTION_BYTES, Integer.MAX_VALUE),
                rest / 12 * 5,
                Math.clamp(heapBytes / 8, LEAST_FOR_BLOCKS, MOST_FOR_BLOCKS));
    }

    /** The maximum number of connections including streams. A stream keeps the buffers of its request. */
    int connectionsWithStreams() {
        return (int) Math.min(connectionBytes / CONNECTION_BYTES, Integer.MAX_VALUE);
    }

    /** The maximum number of streams of changes. They may use half of the memory for connections. */
    int followers(boolean hasTls) {
        return (int) Math.min(connectionBytes / 2 / (hasTls ? TLS_STREAM_BYTES : STREAM_BYTES), Integer.MAX_VALUE);
    }
}
