package io.kadmos.platform.net;

import io.netty.channel.IoRegistration;
import io.netty.channel.nio.NioIoOps;
import io.netty.channel.nio.NioSelectableChannelIoHandle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.runtime.Transport;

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
    private static final int QUEUE_BYTES = 4 << 20;
    /** Enough to drain a burst, few enough to let timers and tasks run in between. */
    private static final int DATAGRAMS_PER_WAKE_UP = 32;

    private final VertxEventLoop loop;
    private final DatagramChannel socket;
    private final IoRegistration registration;
    private final ByteBuffer incoming = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final ByteBuffer outgoing = ByteBuffer.allocateDirect(BUFFER_BYTES);
    /** Datagrams that wait for room in the kernel's send queue. */
    private final Queue<Departure> backlog = new ArrayDeque<>();
    private int backlogBytes;
    private boolean forbidsFragments;
    private volatile @Nullable Receiver receiver;

    @SuppressWarnings("ArrayRecordComponent")
    private record Departure(Endpoint to, byte[] datagram, boolean isUnfragmented) {}

    @SuppressWarnings("try") // the handle inherits close() from Netty
    private UdpTransport(VertxEventLoop loop, DatagramChannel socket) {
        this.loop = loop;
        this.socket = socket;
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
        send(new Departure(to, datagram, false));
    }

    @Override
    public void sendUnfragmented(Endpoint to, byte[] datagram) {
        send(new Departure(to, datagram, true));
    }

    @Override
    public void onReceive(Receiver first) {
        receiver = first;
    }

    /** Closes the socket and waits for it; not to be called on the loop. */
    @Override
    public void close() {
        loop.runAndWait(() -> {
            registration.cancel();
            try {
                socket.close();
            } catch (IOException e) {
                LOG.warn("cannot close the UDP socket: {}", e.toString());
            }
        });
    }

    private void send(Departure departure) {
        if ((backlog.isEmpty() && trySend(departure)) || backlogBytes >= QUEUE_BYTES) {
            return;
        }
        backlog.add(departure);
        backlogBytes += departure.datagram.length;
        registration.submit(NioIoOps.READ_AND_WRITE);
    }

    /** Returns false if the kernel's send queue is full. */
    private boolean trySend(Departure departure) {
        try {
            if (departure.isUnfragmented != forbidsFragments) {
                socket.setOption(ExtendedSocketOptions.IP_DONTFRAGMENT, departure.isUnfragmented);
                forbidsFragments = departure.isUnfragmented;
            }
            var to = new InetSocketAddress(InetAddress.getByAddress(departure.to.address()), departure.to.port());
            return socket.send(outgoing.clear().put(departure.datagram).flip(), to) == departure.datagram.length;
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            // Also if the system cannot forbid fragmentation, or if an IPv4 socket is given an IPv6 address.
            LOG.trace("cannot send a datagram to {}: {}", departure.to, e.toString());
            return true;
        }
    }

    private void serve() {
        if (!backlog.isEmpty()) {
            while (!backlog.isEmpty() && trySend(backlog.element())) {
                backlogBytes -= backlog.remove().datagram.length;
            }
            registration.submit(backlog.isEmpty() ? NioIoOps.READ : NioIoOps.READ_AND_WRITE);
        }
        int received = 0;
        while (received < DATAGRAMS_PER_WAKE_UP && receive()) {
            received++;
        }
    }

    /** Returns whether a datagram was waiting. */
    private boolean receive() {
        try {
            if (!(socket.receive(incoming.clear()) instanceof InetSocketAddress sender)) {
                return false;
            }
            Receiver current = receiver;
            if (current != null && sender.getPort() != 0) {
                byte[] datagram = new byte[incoming.flip().remaining()];
                incoming.get(datagram);
                current.receive(Endpoint.of(sender.getAddress().getAddress(), sender.getPort()), datagram);
            }
            return true;
        } catch (IOException e) {
            LOG.debug("cannot receive a datagram: {}", e.toString());
            return false;
        }
    }
}
