package io.kadmos.platform.net;

import io.netty.channel.IoRegistration;
import io.netty.channel.nio.NioIoOps;
import io.netty.channel.nio.NioSelectableChannelIoHandle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.runtime.Transport;
import io.kadmos.platform.net.DatagramSender.Datagram;

/**
 * A UDP socket on its node's event loop. A datagram that cannot be sent is dropped, as the network might drop it.
 *
 * <p>
 * The socket is registered directly with the loop's selector. Vert.x's datagram socket would resolve the destination
 * and allocate a buffer for every datagram, which costs more than the system calls.
 */
public final class UdpTransport implements Transport, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(UdpTransport.class);
    /** The largest UDP payload, because peers may send larger datagrams than this node. */
    private static final int BUFFER_BYTES = 0xffff;
    /**
     * The size of the kernel's queues and of the backlog. All peers may respond while the loop is briefly busy. The
     * kernel may grant less (net.core.rmem_max and wmem_max).
     */
    static final int QUEUE_BYTES = 4 << 20;
    /** Enough to drain a burst, few enough to let timers and tasks run in between. */
    private static final int DATAGRAMS_PER_WAKE_UP = 32;
    private static final int SMALL_DATAGRAM_BYTES = 1_200;

    private final VertxEventLoop loop;
    private final DatagramChannel socket;
    private final IoRegistration registration;
    private final ByteBuffer incoming = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final DatagramSender sender;
    private final BulkTraffic bulk = new BulkTraffic();
    /** Whether the sender waits for room in the kernel's send queue. */
    private boolean isBlocked;
    private boolean isFlushScheduled;
    private volatile @Nullable UdpOffload offload;
    private volatile @Nullable Receiver receiver;

    @SuppressWarnings("try") // the handle inherits close() from Netty
    private UdpTransport(VertxEventLoop loop, DatagramChannel socket) {
        this.loop = loop;
        this.socket = socket;
        this.sender = new DatagramSender(socket);
        this.registration = loop.register(new NioSelectableChannelIoHandle<>(socket) {

            @Override
            protected void handle(DatagramChannel channel, SelectionKey key) {
                loop.dispatch(UdpTransport.this::serve);
            }
        });
    }

    /**
     * Binds a socket and waits for it; not to be called on the loop.
     *
     * @throws PortUnavailableException if the address cannot be bound
     */
    public static UdpTransport bind(VertxEventLoop loop, InetAddress host, int port) {
        try {
            UdpTransport transport = new UdpTransport(loop, open(host, port));
            transport.registration.submit(NioIoOps.READ);
            return transport;
        } catch (IOException | UnsupportedOperationException e) { // the latter without IPv6
            throw new PortUnavailableException(host, port, String.valueOf(e.getMessage()), e);
        }
    }

    private static DatagramChannel open(InetAddress host, int port) throws IOException {
        DatagramChannel socket = DatagramChannel
                .open(host.getAddress().length > 4 ? StandardProtocolFamily.INET6 : StandardProtocolFamily.INET);
        try {
            socket.setOption(StandardSocketOptions.SO_RCVBUF, QUEUE_BYTES)
                    .setOption(StandardSocketOptions.SO_SNDBUF, QUEUE_BYTES)
                    .bind(new InetSocketAddress(host, port)).configureBlocking(false);
            describeShortQueue(socket.getOption(StandardSocketOptions.SO_RCVBUF)).ifPresent(LOG::info);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** The backlog makes up for a short send queue, but a full receive queue drops datagrams. */
    static Optional<String> describeShortQueue(int grantedBytes) {
        return grantedBytes >= QUEUE_BYTES
                ? Optional.empty()
                : Optional.of("the UDP receive buffer is limited to " + grantedBytes + " bytes, which can slow down"
                        + " large values; on Linux, set the host's net.core.rmem_max to " + QUEUE_BYTES);
    }

    @Override
    public void send(Endpoint to, byte[] datagram) {
        send(new Datagram(to, datagram, false));
    }

    @Override
    public void sendUnfragmented(Endpoint to, byte[] datagram) {
        send(new Datagram(to, datagram, true));
    }

    @Override
    public boolean sendsBatches() {
        return sender.sendsBatches();
    }

    @Override
    public void stopBatches(Endpoint peer) {
        LOG.warn("sending datagrams one by one, because batches to {} are lost while single datagrams arrive;"
                + " segmentation offload may be faulty in this host's kernel or network card", peer);
        sender.stopBatches();
    }

    @Override
    public void onReceive(Receiver first) {
        receiver = first;
    }

    /** Closes the socket and waits for it; not to be called on the loop. */
    @Override
    public void close() {
        loop.runAndWait(() -> {
            sender.flush();
            registration.cancel();
            try {
                socket.close();
            } catch (IOException e) {
                LOG.warn("cannot close the UDP socket: {}", e.toString());
            }
        });
    }

    /** Whether the offload has been linked. */
    boolean hasOffload() {
        return offload != null;
    }

    /** A closed socket's descriptor may belong to another file by now. */
    private void send(Datagram datagram) {
        assert loop.isCurrentThread() : "datagrams are sent on the event loop";
        if (!socket.isOpen()) {
            return;
        }
        countPart(datagram.bytes());
        boolean mayWait = sender.add(datagram);
        if (!mayWait && !isBlocked) {
            flush();
        } else if (mayWait && !isFlushScheduled) {
            isFlushScheduled = true;
            loop.execute(() -> {
                isFlushScheduled = false;
                flush();
            });
        }
    }

    private void flush() {
        if (socket.isOpen() && sender.flush() == isBlocked) {
            isBlocked = !isBlocked;
            registration.submit(isBlocked ? NioIoOps.READ_AND_WRITE : NioIoOps.READ);
        }
    }

    /** Linking the offload makes the JIT compile much of the request path again, so it waits for a bulk transfer. */
    private void countPart(byte[] datagram) {
        if (datagram.length > SMALL_DATAGRAM_BYTES && offload == null && bulk.count(System.nanoTime())) {
            InetSocketAddress local = (InetSocketAddress) socket.socket().getLocalSocketAddress();
            Thread.ofPlatform().name("udp-offload").daemon().start(() -> UdpOffload.find(local).ifPresentOrElse(
                    found -> loop.execute(() -> use(found)),
                    () -> LOG.info("sending datagrams one by one, because this system has no segmentation offload")));
        }
    }

    private void use(UdpOffload found) {
        if (socket.isOpen()) {
            found.joinReceivedDatagrams();
            sender.use(found::segment);
            offload = found;
        }
    }

    private void serve() {
        if (isBlocked) {
            flush();
        }
        try {
            int received = 0;
            int count = 1;
            while (count > 0 && received < DATAGRAMS_PER_WAKE_UP) {
                count = receive();
                received += count;
            }
        } catch (IOException e) {
            LOG.debug("cannot receive a datagram: {}", e.toString());
        }
    }

    /** Receives a datagram or a batch, and returns the number of datagrams. */
    private int receive() throws IOException {
        UdpOffload batches = offload;
        SocketAddress source = batches == null ? socket.receive(incoming.clear()) : batches.receive(incoming.clear());
        if (!(source instanceof InetSocketAddress address)) {
            return 0;
        }
        Receiver current = receiver;
        if (current == null || address.getPort() == 0) {
            return 1;
        }
        Endpoint from = Endpoint.of(address.getAddress().getAddress(), address.getPort());
        int segmentBytes = batches == null ? Integer.MAX_VALUE : batches.receivedSegmentBytes();
        int count = 0;
        incoming.flip();
        do {
            byte[] datagram = new byte[Math.min(segmentBytes, incoming.remaining())];
            incoming.get(datagram);
            countPart(datagram);
            current.receive(from, datagram);
            count++;
        } while (incoming.hasRemaining());
        return count;
    }
}
