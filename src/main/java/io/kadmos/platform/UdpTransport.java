package io.kadmos.platform;

import io.netty.buffer.Unpooled;
import io.vertx.core.datagram.DatagramPacket;
import io.vertx.core.datagram.DatagramSocket;
import io.vertx.core.datagram.DatagramSocketOptions;
import io.vertx.core.internal.buffer.BufferInternal;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.runtime.Transport;

/** A UDP socket on its node's event loop. A datagram that cannot be sent is dropped, as the network might drop it. */
public final class UdpTransport implements Transport, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(UdpTransport.class);
    /** The first socket loads the classes of the network library, which takes seconds where the machine is busy. */
    private static final Duration BIND_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
    /**
     * Every receive buffer holds the largest UDP payload, because peers may be configured to send larger datagrams than
     * this node. The buffers are pooled, and only the received bytes are copied.
     */
    private static final int RECEIVE_BUFFER_BYTES = 0xffff;

    private final VertxEventLoop loop;
    private final DatagramSocket socket;

    private UdpTransport(VertxEventLoop loop, DatagramSocket socket) {
        this.loop = loop;
        this.socket = socket;
    }

    /**
     * Binds a socket and waits for it; not to be called on the loop.
     *
     * @throws PortUnavailableException if the address cannot be bound
     */
    public static UdpTransport bind(VertxEventLoop loop, InetAddress host, int port) {
        var options = new DatagramSocketOptions()
                .setIpV6(host.getAddress().length > 4)
                .setReceiveBufferSize(RECEIVE_BUFFER_BYTES);
        try {
            DatagramSocket socket = loop.open(vertx -> vertx.createDatagramSocket(options)
                    .listen(port, host.getHostAddress())).await(BIND_TIMEOUT);
            return new UdpTransport(loop, socket);
        } catch (TimeoutException e) {
            throw new PortUnavailableException(host, port, "bind timed out after " + BIND_TIMEOUT, e);
        } catch (Exception e) { // Vert.x throws the reason of its failure, undeclared
            throw new PortUnavailableException(host, port, String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public void send(Endpoint to, byte[] datagram) {
        socket.send(BufferInternal.buffer(Unpooled.wrappedBuffer(datagram)), to.port(), to.host())
                .onFailure(reason -> {
                    FatalErrorHandler.check(reason);
                    LOG.trace("cannot send a datagram to {}: {}", to, reason.toString());
                });
    }

    @Override
    public void onReceive(Receiver receiver) {
        socket.exceptionHandler(FatalErrorHandler::check);
        socket.handler(packet -> loop.run(() -> receiver.receive(senderOf(packet), packet.data().getBytes())));
    }

    /** Closes the socket and waits for it; not to be called on the loop. */
    @Override
    public void close() {
        try {
            socket.close().await(CLOSE_TIMEOUT);
        } catch (TimeoutException e) {
            LOG.warn("the UDP socket did not close within {}", CLOSE_TIMEOUT);
        }
    }

    private static Endpoint senderOf(DatagramPacket packet) {
        var sender = packet.sender();
        return Endpoint.of(InetAddress.ofLiteral(sender.hostAddress()).getAddress(), sender.port());
    }
}
