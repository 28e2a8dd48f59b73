package io.kadmos.platform.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.id.Endpoint;

/**
 * Writes datagrams to a socket in their order, and keeps those for which the kernel has no room yet. Consecutive parts
 * of large messages leave in one system call if the system can do that. Event loop only.
 */
final class DatagramSender {

    private static final Logger LOG = LoggerFactory.getLogger(DatagramSender.class);

    /** Linux's limits for one batch. */
    private static final int MAX_BATCH_BYTES = 65_507;
    private static final int MAX_BATCH_DATAGRAMS = 64;
    /** Fewer failures in a row may be due to a brief lack of memory. */
    private static final int MAX_FAILED_BATCHES = 8;

    private final DatagramChannel socket;
    private final ByteBuffer outgoing = ByteBuffer.allocateDirect(MAX_BATCH_BYTES);
    private final Queue<Datagram> waiting = new ArrayDeque<>();
    private int waitingBytes;
    private boolean forbidsFragments;
    private Segmentation segmentation = _ -> {};
    private int batchLimit = 1;
    private int failedBatches;

    /** See {@link UdpOffload#segment}. */
    @FunctionalInterface
    interface Segmentation {
        void set(int bytes) throws IOException;
    }

    @SuppressWarnings("ArrayRecordComponent")
    record Datagram(Endpoint to, byte[] bytes, boolean isUnfragmented) {

        /** The kernel never fragments the datagrams of a batch. */
        boolean mayFollow(Datagram first) {
            return isUnfragmented && first.isUnfragmented && bytes.length == first.bytes.length
                    && to.equals(first.to);
        }
    }

    DatagramSender(DatagramChannel socket) {
        this.socket = socket;
    }

    /** Sends batches from now on. */
    void use(Segmentation available) {
        segmentation = available;
        batchLimit = MAX_BATCH_DATAGRAMS;
    }

    boolean sendsBatches() {
        return batchLimit > 1;
    }

    void stopBatches() {
        batchLimit = 1;
    }

    /** Queues a datagram, or drops it if the queue is full. Returns whether it is worth waiting for further ones. */
    boolean add(Datagram datagram) {
        if (waitingBytes < UdpTransport.QUEUE_BYTES) {
            waiting.add(datagram);
            waitingBytes += datagram.bytes.length;
        }
        return datagram.isUnfragmented && waiting.size() < batchLimit
                && waitingBytes + datagram.bytes.length <= MAX_BATCH_BYTES;
    }

    /** Sends the queued datagrams. Returns false if the kernel's send queue filled up first. */
    boolean flush() {
        while (!waiting.isEmpty()) {
            int count = sendOrDrop();
            if (count == 0) {
                return false;
            }
            for (int i = 0; i < count; i++) {
                waitingBytes -= waiting.remove().bytes.length;
            }
        }
        return true;
    }

    /** Returns the number of datagrams that are done with. */
    private int sendOrDrop() {
        int count = fill(batchLimit);
        try {
            return count > 1 ? sendBatch(count) : send(1);
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            // Also if the system cannot forbid fragmentation, or if an IPv4 socket is given an IPv6 address.
            LOG.trace("cannot send a datagram to {}: {}", waiting.element().to, e.toString());
            return count;
        }
    }

    /** If single datagrams keep succeeding where their batches have failed, the device does not support batches. */
    private int sendBatch(int count) throws IOException {
        try {
            int sent = send(count);
            failedBatches = 0;
            return sent;
        } catch (IOException e) {
            int sent = send(fill(1));
            if (++failedBatches == MAX_FAILED_BATCHES) {
                LOG.info("sending datagrams one by one, because segmentation offload failed: {}", e.getMessage());
                stopBatches();
            }
            return sent;
        }
    }

    private int fill(int limit) {
        Datagram first = waiting.element();
        outgoing.clear();
        int count = 0;
        for (Datagram next : waiting) {
            if (count > 0
                    && (count == limit || !next.mayFollow(first) || next.bytes.length > outgoing.remaining())) {
                break;
            }
            outgoing.put(next.bytes);
            count++;
        }
        outgoing.flip();
        return count;
    }

    private int send(int count) throws IOException {
        Datagram first = waiting.element();
        if (first.isUnfragmented != forbidsFragments) {
            socket.setOption(ExtendedSocketOptions.IP_DONTFRAGMENT, first.isUnfragmented);
            forbidsFragments = first.isUnfragmented;
        }
        segmentation.set(count > 1 ? first.bytes.length : 0);
        socket.send(outgoing, new InetSocketAddress(InetAddress.getByAddress(first.to.address()), first.to.port()));
        return outgoing.hasRemaining() ? 0 : count;
    }
}
