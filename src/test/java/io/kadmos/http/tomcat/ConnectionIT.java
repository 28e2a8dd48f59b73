package io.kadmos.http.tomcat;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.common.RequestTracing;
import io.kadmos.http.events.EventFeed;

/** Tests that connections are closed on time for slow clients, excess clients of one address and departed clients. */
@Order(4)
@Tag("long")
final class ConnectionIT {

    private static final String CLIENTS = "local.server.port";
    private static final String MANAGEMENT = "local.management.port";
    private static final int CONNECTIONS = 40;
    private static final int ROUNDS = 20;
    private static final int SIP_BYTES = 2000;
    /** A slow machine may exceed a time limit by a few seconds. */
    private static final Duration SLACK = Duration.ofSeconds(8);

    /** A gzip header that is followed by a file name of unlimited length. */
    private static final String GZIP_WITH_A_NAME = "\u001f\u008b\b\b\0\0\0\0\0\0";
    /** Longer than the time limit of a transfer without progress. */
    private static final int STEADY_SECONDS = 34;
    private static final int STEADY_DOWNLOAD_BYTES = 4 << 20;

    private static RunningGateway gateway;

    @BeforeAll
    static void start() {
        gateway = RunningGateway.start("--server.tomcat.max-connections=" + CONNECTIONS);
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    /** A client that sends or reads a few bytes per second is never idle, and could hold its connection for hours. */
    @Test
    void closesConnectionsOfSlowSenders() throws Exception {
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<String> said = clients.submit(ConnectionIT::slowBody);
            List<Future<Duration>> heads = Stream.of(CLIENTS, MANAGEMENT)
                    .map(port -> clients.submit(dribble(port, "GET /kv/a HTTP/1.1\r\nh: "))).toList();
            List<Future<Duration>> bodies = Stream.of("PUT /kv/a", "POST /cluster/events", "PUT /cluster/export",
                    "POST /cluster/import").map(
                            line -> line + " HTTP/1.1\r\nHost: x\r\nContent-Length: 1000\r\n"
                                    + "Content-Type: application/x-ndjson\r\nContent-Encoding: gzip\r\n\r\n"
                                    + GZIP_WITH_A_NAME)
                    .map(begun -> clients.submit(dribble(CLIENTS, begun))).toList();
            Future<String> upload = clients.submit(ConnectionIT::steadyUpload);
            Future<Integer> download = clients.submit(ConnectionIT::steadyDownload);
            Future<Duration> reply = clients.submit(ConnectionIT::sip);
            for (Future<Duration> head : heads) {
                assertThat(head.get()).isBetween(Duration.ofSeconds(9), Duration.ofSeconds(10).plus(SLACK));
            }
            for (Future<Duration> body : bodies) {
                assertThat(body.get()).isBetween(Duration.ofSeconds(29), Duration.ofSeconds(30).plus(SLACK));
            }
            assertThat(said.get()).startsWith("HTTP/1.1 400").contains("body must arrive within 30 seconds");
            assertThat(reply.get()).isGreaterThan(Duration.ofSeconds(29));
            assertThat(upload.get()).as("a transfer that makes progress has no time limit").isEqualTo("HTTP/1.1 201");
            assertThat(download.get()).isGreaterThan(STEADY_DOWNLOAD_BYTES);
        }
    }

    private static String steadyUpload() throws IOException, InterruptedException {
        byte[] part = new byte[64 << 10];
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.port(CLIENTS))) {
            socket.getOutputStream().write(("PUT /kv/steady-up HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
                    + STEADY_SECONDS * part.length + "\r\n\r\n").getBytes(US_ASCII));
            for (int second = 0; second < STEADY_SECONDS; second++) {
                Thread.sleep(1000);
                socket.getOutputStream().write(part);
            }
            return new String(socket.getInputStream().readNBytes(12), US_ASCII);
        }
    }

    /** Returns the number of bytes received, headers included. */
    private static int steadyDownload() throws IOException, InterruptedException {
        assertThat(gateway.put("/kv/steady-down", "x".repeat(STEADY_DOWNLOAD_BYTES)).statusCode()).isEqualTo(201);
        try (Socket socket = new Socket()) {
            socket.setReceiveBufferSize(64 << 10);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), gateway.port(CLIENTS)));
            socket.getOutputStream()
                    .write("GET /kv/steady-down HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
                            .getBytes(US_ASCII));
            int received = 0;
            for (int second = 0; second < STEADY_SECONDS; second++) {
                Thread.sleep(1000);
                received += socket.getInputStream().readNBytes(64 << 10).length;
            }
            return received + socket.getInputStream().readAllBytes().length;
        }
    }

    /** A rejected client sees the connection close, and leaks no file descriptor in the node. */
    @ParameterizedTest
    @ValueSource(strings = {CLIENTS, MANAGEMENT})
    void closesTheConnectionAfterARejection(String port) throws IOException {
        Heard reply = new Heard("", false);
        for (int round = 0; round < ROUNDS && reply.text().isEmpty(); round++) {
            reply = oneMoreThanMay(port);
        }
        assertThat(reply.text()).startsWith("HTTP/1.1 503").contains("kadmos.http.share-per-address");
        assertThat(reply.isEnd()).as("the connection ends").isTrue();
    }

    /**
     * Opens one connection too many and returns its response. If it opened late, it evicted an idle connection instead.
     */
    private static Heard oneMoreThanMay(String port) throws IOException {
        List<Socket> taken = new ArrayList<>();
        try {
            for (int i = 0; i <= CONNECTIONS; i++) {
                taken.add(connect(port));
            }
            return listen(taken.getLast(), Duration.ofMillis(500));
        } finally {
            for (Socket each : taken) {
                each.close();
            }
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux routes all of 127.0.0.0/8 to loopback")
    void anotherAddressGetsItsShareWhileAllConnectionsWaitForReads() throws Exception {
        CountDownLatch reading = new CountDownLatch(CONNECTIONS);
        Semaphore finish = new Semaphore(0);
        RequestTracing slowReads = (method, route, parent) -> {
            if (method.equals("HEAD")) {
                reading.countDown();
                finish.acquireUninterruptibly();
            }
            return RequestTracing.PASSING.begin(method, route, parent);
        };
        List<Socket> sockets = new ArrayList<>();
        InetAddress node = InetAddress.getLoopbackAddress();
        try (RunningGateway busy = RunningGateway.startWith(RequestTracing.class, slowReads,
                "--server.tomcat.max-connections=" + CONNECTIONS)) {
            try {
                for (int i = 0; i < CONNECTIONS; i++) {
                    sockets.add(new Socket(node, busy.port(CLIENTS)));
                    sockets.getLast().getOutputStream()
                            .write("HEAD /kv/a HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(US_ASCII));
                    int expected = CONNECTIONS - sockets.size();
                    await().atMost(SLACK.multipliedBy(4)).until(() -> reading.getCount() == expected);
                }
                sockets.add(new Socket(node, busy.port(CLIENTS), InetAddress.ofLiteral("127.0.0.2"), 0));
                sockets.getLast().getOutputStream().write("OPTIONS /kv/a HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
                assertThat(listen(sockets.getLast(), SLACK).text()).startsWith("HTTP/1.1 200");
            } finally {
                finish.release(CONNECTIONS);
                for (Socket each : sockets) {
                    each.close();
                }
            }
        }
    }

    /** A page that is reloaded repeatedly abandons its streams without notice. */
    @Test
    void closesConnectionsOfDepartedSubscribers() throws Exception {
        for (int i = 0; i < EventFeed.MAX_SUBSCRIBERS / 2; i++) {
            try (Socket page = connect(CLIENTS)) {
                page.getOutputStream().write("GET /cluster/events HTTP/1.1\r\nHost: x\r\n\r\n"
                        .getBytes(US_ASCII));
                assertThat(page.getInputStream().read()).isEqualTo('H');
            }
        }
        long deadline = System.nanoTime() + SLACK.toNanos();
        while (gateway.eventFeed().followers() > 0) {
            assertThat(System.nanoTime()).as("places are free in time").isLessThan(deadline);
            Thread.sleep(50);
        }
    }

    @Test
    void closesTheConnectionAfterEachResponseDuringShutdown() throws IOException {
        try (RunningGateway ending = RunningGateway.start()) {
            byte[] info = "GET /actuator/info HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(US_ASCII);
            byte[] key = "GET /kv/absent HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(US_ASCII);
            assertThat(ending.raw(MANAGEMENT, info, SLACK.dividedBy(8))).doesNotContain("Connection: close");
            ending.refuseTraffic();
            assertThat(ending.raw(MANAGEMENT, info, SLACK)).contains("\r\nConnection: close\r\n");
            assertThat(ending.raw(CLIENTS, key, SLACK)).contains("\r\nConnection: close\r\n");
        }
    }

    /** Large responses use different buffers than small ones, while pipelined requests wait in the input buffers. */
    @Test
    void longAndShortResponsesToRequestsThatCameTogetherAreWhole() throws IOException {
        StringBuilder requests = new StringBuilder();
        List<String> values = Stream.of(1, 1_023, 5_000, 3, 20_000).map(length -> "<" + "v".repeat(length) + ">")
                .toList();
        for (String value : values) {
            requests.append("PUT /kv/long HTTP/1.1\r\nHost: x\r\nContent-Length: ").append(value.length())
                    .append("\r\n\r\n").append(value).append("GET /kv/long HTTP/1.1\r\nHost: x\r\n\r\n");
        }
        requests.append("GET /kv/absent HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");

        assertThat(gateway.raw(CLIENTS, requests.toString().getBytes(US_ASCII), SLACK))
                .containsSubsequence(values.stream().map(value -> "\r\n\r\n" + value + "HTTP/1.1 ").toList());
    }

    /** Starts a request, then sends one byte per second. Returns the time until the node closed the connection. */
    private static Callable<Duration> dribble(String port, String beginning) {
        return () -> {
            long startNanos = System.nanoTime();
            try (Socket socket = connect(port)) {
                socket.getOutputStream().write(beginning.getBytes(StandardCharsets.ISO_8859_1));
                while (!listen(socket, Duration.ofSeconds(1)).isEnd()) {
                    socket.getOutputStream().write('x');
                }
            } catch (SocketException e) {
                assertThat(e).hasMessageMatching("(?i).*(reset|broken pipe).*");
            }
            return Duration.ofNanos(System.nanoTime() - startNanos);
        };
    }

    /** Sends two bytes of a value per second until the node responds, and returns the response. */
    private static String slowBody() throws IOException {
        try (Socket socket = connect(CLIENTS)) {
            socket.getOutputStream().write("PUT /kv/a HTTP/1.1\r\nHost: x\r\nContent-Length: 1000\r\n\r\n"
                    .getBytes(US_ASCII));
            Heard heard = new Heard("", false);
            while (heard.text().isEmpty()) {
                socket.getOutputStream().write('x');
                heard = listen(socket, Duration.ofMillis(500));
            }
            return heard.text();
        }
    }

    /** Reads a value at 256 bytes a second, and returns the time until it noticed that the connection was reset. */
    private static Duration sip() throws IOException, InterruptedException {
        gateway.put("/kv/large", "v".repeat(1 << 20));
        long startNanos = System.nanoTime();
        try (Socket socket = new Socket()) {
            socket.setReceiveBufferSize(SIP_BYTES);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), gateway.port(CLIENTS)));
            socket.getOutputStream().write("GET /kv/large HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(US_ASCII));
            for (int second = 0; second < 30 + SLACK.toSeconds(); second++) {
                assertThat(socket.getInputStream().readNBytes(256)).hasSize(256);
                Thread.sleep(1000);
            }
            socket.getInputStream().skipNBytes(512 << 10);
            throw new AssertionError("the node kept sending");
        } catch (SocketException e) {
            assertThat(e).hasMessageMatching("(?i).*reset.*");
        }
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private static Socket connect(String port) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), gateway.port(port));
    }

    private static Heard listen(Socket socket, Duration silence) throws IOException {
        socket.setSoTimeout((int) silence.toMillis());
        StringBuilder text = new StringBuilder();
        try {
            for (int read = socket.getInputStream().read(); read >= 0; read = socket.getInputStream().read()) {
                text.append((char) read);
            }
            return new Heard(text.toString(), true);
        } catch (SocketTimeoutException e) {
            return new Heard(text.toString(), false);
        }
    }

    /** The text that the node sent before it went idle, and whether it closed the connection. */
    private record Heard(String text, boolean isEnd) {}
}
