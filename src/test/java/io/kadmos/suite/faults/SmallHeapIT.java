package io.kadmos.suite.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import io.kadmos.testing.FreePorts;
import io.kadmos.testing.ProcessNode;

/** Tests a node with a small heap: clients that exceed its capacity get 503, and other clients are still served. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux routes all of 127.0.0.0/8 to loopback")
@Tag("long")
final class SmallHeapIT {

    private static final int VALUE_BYTES = 1 << 20;
    private static final int VALUES = 8;
    private static final int ANNOUNCEMENTS = 400;
    private static final int READERS = 320;
    private static final int UPLOADS = 30;
    private static final int STALLED = 300;
    private static final int TIMEOUT_MILLIS = 20_000;
    private static final int RETRY_AFTER_MILLIS = 1_000;
    /** Fewer than the number of seconds after which an incomplete body times out anyway. */
    private static final int RETRIES = 10;
    private static final String ATTACKER = "127.0.0.1";
    /** A second client address, which has its own quota. */
    private static final String CLIENT = "127.0.0.2";

    @TempDir
    private Path directory;
    private ProcessNode node;
    private final List<Socket> open = new ArrayList<>();

    /** With the long deadline, a 503 means that the node rejected a request, and not that the machine is slow. */
    @BeforeEach
    void configure() throws Exception {
        node = new ProcessNode(directory.resolve("small"), FreePorts.draw(), List.of(
                "--kadmos.peer.bind-host=127.0.0.1", "--kadmos.http.request-deadline=10s"));
    }

    private void start(String heap) throws Exception {
        node.start(List.of("-Xmx" + heap));
        node.awaitReady();
    }

    @AfterEach
    void kill() throws IOException {
        for (Socket each : open) {
            each.close();
        }
        node.kill();
    }

    @Test
    void survivesAnnouncementsUploadsAndSlowReaders() throws Exception {
        start("64m");
        for (int i = 0; i < ANNOUNCEMENTS; i++) {
            send(ATTACKER, "PUT /kv/announced-" + i + " HTTP/1.1\r\nHost: x\r\nContent-Length: " + VALUE_BYTES
                    + "\r\n\r\nx");
        }
        assertThatOthersGoOn();
        assertThatRoomIsMadeForTheSameAddress();
        closeAll();

        assertThat(uploadAtOnce()).as("answers to uploads").allMatch(status -> status.equals("201")
                || status.equals("503")).contains("201");
        assertThatOthersGoOn();

        for (int i = 0; i < VALUES; i++) {
            assertThat(upload("large-" + i)).isIn("201", "204");
        }
        for (int i = 0; i < READERS; i++) {
            send(ATTACKER, "GET /kv/large-" + i % VALUES + " HTTP/1.1\r\nHost: x\r\n\r\n");
        }
        assertThatOthersGoOn();
        assertThat(node.isRunning()).as(node.tail()).isTrue();
    }

    static Stream<String> largeRequests() {
        return Stream.of("PUT /kv/stalled HTTP/1.1\r\nHost: x\r\nContent-Length: 1048576\r\n\r\n",
                "PUT /kv/stalled HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n100000\r\n",
                "POST /kv/ HTTP/1.1\r\nHost: x\r\nContent-Type: application/x-ndjson\r\nContent-Length: 1048576\r\n\r\n"
                        + "{}\n".repeat(200) + "{\"put\":\"stalled\",\"text\":\"");
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("largeRequests")
    void stalledUploadsDoNotBlockOtherRequests(String beginning) throws Exception {
        start("256m");
        assertThat(exchange("PUT /kv/medium", "m".repeat(200_000))).startsWith("HTTP/1.1 201");
        byte[] part = "x".repeat(400_000).getBytes(StandardCharsets.US_ASCII);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                for (int i = 0; i < STALLED; i++) {
                    Socket socket = send(CLIENT, beginning);
                    var _ = threads.submit(() -> {
                        socket.getOutputStream().write(part);
                        return socket;
                    });
                }
                assertOthersAreServed(beginning.startsWith("PUT"));
            } finally {
                closeAll();
            }
        }
    }

    private void assertOthersAreServed(boolean includesMediumValue) throws Exception {
        for (int i = 0; i < 20; i++) {
            Thread.sleep(200); // spreads the requests over the time in which the uploads wait for memory
            assertThat(exchange("PUT /kv/small", "s".repeat(10_000))).startsWith("HTTP/1.1 20");
            assertThat(exchange("GET /kv/small", "")).startsWith("HTTP/1.1 200");
            assertThat(exchange("GET /kv/", "")).startsWith("HTTP/1.1 200");
            assertThat(exchange("POST /kv/", "{\"get\":\"small\"}\n")).contains("\"status\":200");
            if (includesMediumValue) {
                assertThat(exchange("GET /kv/medium", "")).startsWith("HTTP/1.1 200");
            }
        }
    }

    private String exchange(String methodAndPath, String body) throws IOException {
        try (Socket socket = send(CLIENT, methodAndPath + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n"
                + "Content-Type: application/x-ndjson\r\nContent-Length: " + body.length() + "\r\n\r\n" + body)) {
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    /** Small requests are served, and the management port responds. */
    private void assertThatOthersGoOn() throws Exception {
        for (int i = 0; i < 10; i++) {
            Socket socket = send(CLIENT, "PUT /kv/small HTTP/1.1\r\nHost: x\r\nConnection: close\r\n"
                    + "Content-Length: 2\r\n\r\nhi");
            assertThat(status(socket)).as(node.tail()).isIn("201", "204");
            assertThat(node.readiness()).contains("\"reason\":\"ready\"");
        }
    }

    /** New connections evict connections from the same address that have been idle for a second. */
    private void assertThatRoomIsMadeForTheSameAddress() throws Exception {
        String status = "503";
        for (int i = 0; i < RETRIES && status.equals("503"); i++) {
            Thread.sleep(RETRY_AFTER_MILLIS);
            status = status(send(ATTACKER, "GET /kv/small HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"));
        }
        assertThat(status).isEqualTo("200");
    }

    private List<String> uploadAtOnce() throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Callable<String>> uploads = new ArrayList<>();
            for (int i = 0; i < UPLOADS; i++) {
                String key = "upload-" + i;
                uploads.add(() -> upload(key));
            }
            List<String> statuses = new ArrayList<>();
            for (Future<String> each : threads.invokeAll(uploads)) {
                statuses.add(each.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));
            }
            return statuses;
        }
    }

    /** Sending the rest of a rejected body may fail, but the response can still be read. */
    private String upload(String key) throws IOException {
        try (Socket socket = connect(CLIENT)) {
            socket.getOutputStream().write(("PUT /kv/" + key + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n"
                    + "Content-Length: " + VALUE_BYTES + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            socket.getOutputStream().write(new byte[VALUE_BYTES]);
            return status(socket);
        }
    }

    private void closeAll() throws IOException {
        for (Socket each : open) {
            each.close();
        }
        open.clear();
    }

    private Socket send(String from, String request) throws IOException {
        Socket socket = connect(from);
        open.add(socket);
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private Socket connect(String from) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(),
                Integer.parseInt(node.address().substring(node.address().indexOf(':') + 1)),
                InetAddress.ofLiteral(from), 0);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    private static String status(Socket socket) throws IOException {
        String line = new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()),
                StandardCharsets.US_ASCII);
        return line.substring(line.indexOf(' ') + 1);
    }
}
