package io.kadmos.http.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.http.RunningGateway;

/** Two clients subscribe to a node's events over real connections. One reads them, and the other does not. */
@Isolated("it measures the heap")
@Tag("long")
final class SlowSubscriberIT {

    /** The number of events per round, which fits easily into a subscriber's buffer. */
    private static final int EVENTS_A_ROUND = EventBuffer.MAX_EVENTS / 2;
    private static final String LONG_TEXT = "x".repeat(1_000);
    /** Allows for a full buffer and as much again in transit, which is far less than the total size of the events. */
    private static final long MAX_GROWTH_BYTES = 64 << 20;
    /** More than the kernel buffers for one connection. */
    private static final long MAX_BYTES_IN_FLIGHT = 32 << 20;
    private static final int SMALL_WINDOW = 4_096;
    /** The node aborts a write that makes no progress for ten seconds. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @Test
    void aSlowSubscriberIsDisconnectedWithoutAffectingOthers() throws Exception {
        try (RunningGateway gateway = RunningGateway.start(); Socket slow = follow(gateway)) {
            AtomicInteger reported = new AtomicInteger();
            Thread quick = Thread.startVirtualThread(() -> read(gateway, reported));
            await().atMost(TIMEOUT).until(() -> gateway.eventFeed().followers() == 2);
            long before = usedBytes();
            long growth = 0;
            long deadline = System.nanoTime() + TIMEOUT.toNanos();

            int rounds = 0;
            while (gateway.eventFeed().followers() == 2 || happenedBytes(rounds) <= 2 * MAX_GROWTH_BYTES) {
                assertThat(System.nanoTime()).as("cut off in time").isLessThan(deadline);
                rounds++;
                oneRound(gateway, reported, rounds);
                growth = Math.max(growth, rounds % 10 == 0 ? usedBytes() - before : 0);
            }

            System.out.println("the slow follower was cut off within " + rounds + " rounds, "
                    + (happenedBytes(rounds) >> 20) + " MiB of events; the heap grew by at most " + (growth >> 20)
                    + " MiB");
            assertThat(growth).isLessThan(MAX_GROWTH_BYTES);
            assertThat(bytesUntilTheEnd(slow)).isLessThan(MAX_BYTES_IN_FLIGHT);
            oneRound(gateway, reported, rounds + 1);
            gateway.eventFeed().close();
            quick.join();
        }
    }

    private static long happenedBytes(int rounds) {
        return (long) rounds * EVENTS_A_ROUND * LONG_TEXT.length();
    }

    /**
     * Publishes a round of events, and checks that the fast subscriber receives all and the node still serves requests.
     */
    private static void oneRound(RunningGateway gateway, AtomicInteger reported, int round)
            throws InterruptedException {
        for (int i = 0; i < EVENTS_A_ROUND; i++) {
            gateway.eventFeed().accept(new NodeEvent.BugCaught(LONG_TEXT + i));
        }
        assertThat(gateway.put("/kv/meanwhile", "value").statusCode()).isIn(201, 204);
        await().pollInterval(Duration.ofMillis(20)).atMost(TIMEOUT)
                .until(() -> reported.get() >= round * EVENTS_A_ROUND);
    }

    private static Socket follow(RunningGateway gateway) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(SMALL_WINDOW);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), gateway.port("local.server.port")));
        socket.getOutputStream().write("GET /cluster/events HTTP/1.1\r\nHost: x\r\n\r\n"
                .getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static void read(RunningGateway gateway, AtomicInteger reported) {
        HttpResponse<Stream<String>> reply = gateway.lines("/cluster/events");
        try (Stream<String> lines = reply.body()) {
            lines.filter("event: trouble"::equals).forEach(_ -> reported.incrementAndGet());
        }
    }

    /** Reads the bytes that were in transit when the connection was closed. */
    private static long bytesUntilTheEnd(Socket socket) throws IOException {
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        byte[] buffer = new byte[1 << 16];
        long bytes = 0;
        try {
            for (int read = 0; read >= 0; read = socket.getInputStream().read(buffer)) {
                bytes += read;
            }
        } catch (SocketException e) {
            assertThat(e).hasMessageContaining("reset");
        }
        return bytes;
    }

    private static long usedBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
