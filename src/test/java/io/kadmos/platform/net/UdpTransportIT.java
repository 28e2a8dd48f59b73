package io.kadmos.platform.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.channel.ChannelSettings;
import io.kadmos.dht.id.Endpoint;

final class UdpTransportIT {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final int MAX_BYTES = 1200;

    private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    private final VertxEventLoop loop = VertxEventLoop.start(bug -> seen.add("bug " + bug.getMessage()));

    @AfterEach
    void stopLoop() {
        loop.close();
    }

    @Test
    void deliversOnTheThreadOfTheLoopAndKnowsTheSender() throws Exception {
        int port = freePort();
        try (UdpTransport transport = UdpTransport.bind(loop, LOOPBACK, port)) {
            transport.onReceive((from, datagram) -> seen
                    .add(Thread.currentThread().getName() + " " + from + " " + datagram.length));
            loop.execute(() -> seen.add(Thread.currentThread().getName()));
            String thread = next();
            loop.execute(() -> transport.send(Endpoint.of(LOOPBACK.getAddress(), port), new byte[MAX_BYTES]));
            assertThat(next()).isEqualTo(thread + " 127.0.0.1:" + port + " 1200");
        }
    }

    @Test
    void namesTheSettingThatLimitsItsReceiveQueue() {
        assertThat(UdpTransport.describeShortQueue(212_992).orElseThrow()).contains("212992", "rmem_max to 4194304");
        assertThat(UdpTransport.describeShortQueue(4_194_304)).isEmpty();
    }

    /** Peers may be configured to send larger datagrams than this node does. */
    @Test
    void receivesTheLargestDatagramThatAnyPeerCanSend() throws Exception {
        int port = freePort();
        byte[] largest = new byte[ChannelSettings.MAX_DATAGRAM_BYTES];
        try (UdpTransport transport = UdpTransport.bind(loop, LOOPBACK, port);
                DatagramSocket peer = new DatagramSocket(0, LOOPBACK)) {
            transport.onReceive((_, datagram) -> seen.add(datagram.length + " bytes"));
            peer.send(new DatagramPacket(largest, largest.length, LOOPBACK, port));
            assertThat(next()).isEqualTo(largest.length + " bytes");
        }
    }

    @Test
    void alternatesBetweenUnfragmentedAndOrdinaryDatagrams() throws Exception {
        int port = freePort();
        Endpoint here = Endpoint.of(LOOPBACK.getAddress(), port);
        try (UdpTransport transport = UdpTransport.bind(loop, LOOPBACK, port)) {
            transport.onReceive((_, datagram) -> seen.add(datagram.length + " bytes"));
            loop.execute(() -> {
                transport.sendUnfragmented(here, new byte[1_400]);
                transport.send(Endpoint.of(InetAddress.ofLiteral("::1").getAddress(), port), new byte[1]);
                transport.send(here, new byte[MAX_BYTES]);
            });
            assertThat(List.of(next(), next())).containsExactlyInAnyOrder("1400 bytes", "1200 bytes");
        }
    }

    /** Covers IPv6-only machines, and clusters that also contain dual-stack machines. */
    @Test
    void speaksIpv6AndIpv4OnOneSocket() throws Exception {
        int port = freePort();
        InetAddress wildcard = InetAddress.ofLiteral("::");
        try (UdpTransport transport = UdpTransport.bind(loop, wildcard, port)) {
            transport.onReceive((from, datagram) -> seen.add(from + " " + datagram.length));
            for (InetAddress to : List.of(InetAddress.ofLiteral("::1"), LOOPBACK)) {
                Endpoint here = Endpoint.of(to.getAddress(), port);
                loop.execute(() -> transport.send(here, new byte[MAX_BYTES]));
                assertThat(next()).isEqualTo(here + " 1200");
            }
        }
    }

    @Test
    void continuesAfterAReceiverThrew() throws Exception {
        int port = freePort();
        try (UdpTransport transport = UdpTransport.bind(loop, LOOPBACK, port)) {
            transport.onReceive((from, datagram) -> {
                throw new IllegalStateException("on purpose " + datagram.length);
            });
            loop.execute(() -> {
                transport.send(Endpoint.of(LOOPBACK.getAddress(), port), new byte[1]);
                transport.send(Endpoint.of(LOOPBACK.getAddress(), port), new byte[2]);
            });
            assertThat(List.of(next(), next())).containsExactlyInAnyOrder("bug on purpose 1", "bug on purpose 2");
        }
    }

    @Test
    void refusesAPortThatIsTaken() throws Exception {
        int port = freePort();
        try (UdpTransport _ = UdpTransport.bind(loop, LOOPBACK, port)) {
            assertThatThrownBy(() -> UdpTransport.bind(loop, LOOPBACK, port))
                    .isInstanceOf(PortUnavailableException.class).hasMessageContaining("UDP 127.0.0.1 port " + port)
                    .hasMessageContaining("in use");
        }
    }

    private String next() throws InterruptedException {
        String next = seen.poll(20, TimeUnit.SECONDS);
        assertThat(next).isNotNull();
        return next;
    }

    private static int freePort() throws SocketException {
        try (DatagramSocket socket = new DatagramSocket(0, LOOPBACK)) {
            return socket.getLocalPort();
        }
    }
}
