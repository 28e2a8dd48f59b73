package io.kadmos.platform.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.channel.ChannelSettings;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.testing.FreePorts;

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
        int port = FreePorts.draw();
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
        int port = FreePorts.draw();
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
        int port = FreePorts.draw();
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

    @Test
    @EnabledOnOs(OS.LINUX)
    void batchesKeepTheBoundariesAndTheOrderOfDatagrams() throws Exception {
        assertBatchesArriveIntact("127.0.0.1", "127.0.0.1");
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1", "::1"})
    @Tag("long")
    @EnabledOnOs(OS.LINUX)
    @EnabledIf("hasIpv6")
    void batchesKeepTheBoundariesAndTheOrderOnAnIpv6Socket(String host) throws Exception {
        assertBatchesArriveIntact("::", host);
    }

    static boolean hasIpv6() {
        try (DatagramSocket _ = new DatagramSocket(0, InetAddress.ofLiteral("::1"))) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** A socket without offload stands for an older node, and shows what is on the wire. */
    private void assertBatchesArriveIntact(String bound, String host) throws Exception {
        InetAddress address = InetAddress.ofLiteral(host);
        Endpoint here = Endpoint.of(address.getAddress(), FreePorts.draw());
        List<Integer> sizes = List.of(1_400, 1_400, 1_400, 1_300, 1_300, 8_800, 1_400, 1_400, 50);
        try (UdpTransport transport = UdpTransport.bind(loop, InetAddress.ofLiteral(bound), here.port());
                DatagramSocket sink = new DatagramSocket(0, address);
                DatagramSocket plain = new DatagramSocket(0, address)) {
            transport.onReceive((from, bytes) -> seen.add(from + " " + bytes.length + " " + bytes[bytes.length - 1]));
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                sendNumbered(transport, sink, Collections.nCopies(BulkTraffic.PARTS, 1_400));
                return transport.hasOffload();
            });
            sendNumbered(transport, plain, sizes);
            sendNumbered(transport, here, sizes);
            plain.setSoTimeout(60_000);
            for (int i = 0; i < sizes.size(); i++) {
                assertThat(next()).isEqualTo(here + " " + sizes.get(i) + " " + i);
                DatagramPacket packet = new DatagramPacket(new byte[0xffff], 0xffff);
                plain.receive(packet);
                assertThat(packet.getLength()).isEqualTo(sizes.get(i));
            }

            loop.execute(() -> {
                seen.add("batches: " + transport.sendsBatches());
                transport.stopBatches(here);
                seen.add("batches: " + transport.sendsBatches());
            });
            assertThat(List.of(next(), next())).containsExactly("batches: true", "batches: false");
        }
    }

    @ParameterizedTest
    @CsvSource({"3, true", "20, false"})
    void sendsOneByOneIfBatchesFail(int count, boolean triesBatchesAgain) throws Exception {
        try (DatagramChannel socket = DatagramChannel.open(); DatagramSocket peer = new DatagramSocket(0, LOOPBACK)) {
            DatagramSender sender = new DatagramSender(socket);
            sender.use(bytes -> {
                if (bytes > 0) {
                    throw new IOException("Input/output error");
                }
            });
            Endpoint to = Endpoint.of(LOOPBACK.getAddress(), peer.getLocalPort());
            IntStream.range(0, count)
                    .forEach(i -> sender.add(new DatagramSender.Datagram(to, new byte[]{(byte) i}, true)));
            assertThat(sender.flush()).isTrue();
            peer.setSoTimeout(60_000);
            for (int i = 0; i < count; i++) {
                DatagramPacket packet = new DatagramPacket(new byte[2], 2);
                peer.receive(packet);
                assertThat(packet.getData()).containsExactly(i, 0);
            }
            assertThat(sender.add(new DatagramSender.Datagram(to, new byte[1], true))).isEqualTo(triesBatchesAgain);
        }
    }

    private void sendNumbered(UdpTransport transport, DatagramSocket to, List<Integer> sizes) {
        sendNumbered(transport, Endpoint.of(to.getLocalAddress().getAddress(), to.getLocalPort()), sizes);
    }

    private void sendNumbered(UdpTransport transport, Endpoint to, List<Integer> sizes) {
        loop.execute(() -> IntStream.range(0, sizes.size()).forEach(i -> {
            byte[] datagram = new byte[sizes.get(i)];
            Arrays.fill(datagram, (byte) i);
            transport.sendUnfragmented(to, datagram);
        }));
    }

    /** Covers IPv6-only machines, and clusters that also contain dual-stack machines. */
    @Test
    @Tag("long")
    @EnabledIf("hasIpv6")
    void speaksIpv6AndIpv4OnOneSocket() throws Exception {
        int port = FreePorts.draw();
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
        int port = FreePorts.draw();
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
        int port = FreePorts.draw();
        try (UdpTransport _ = UdpTransport.bind(loop, LOOPBACK, port)) {
            // The system describes the cause in the language of the locale.
            Throwable inUse = catchThrowable(() -> new DatagramSocket(port, InetAddress.getLoopbackAddress()).close());
            assertThatThrownBy(() -> UdpTransport.bind(loop, LOOPBACK, port))
                    .isInstanceOf(PortUnavailableException.class).hasMessageContaining("UDP 127.0.0.1 port " + port)
                    .hasMessageContaining(inUse.getMessage());
        }
    }

    private String next() throws InterruptedException {
        String next = seen.poll(20, TimeUnit.SECONDS);
        assertThat(next).isNotNull();
        return next;
    }
}
