package io.kadmos.suite.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.testing.FreePorts;
import io.kadmos.testing.ProcessNode;

/**
 * Sends random requests to both ports. None may stop the node, cause an internal error, or produce a log line other
 * than the cause of a 503, 507 or 520. {@code -Dstrange.requests=200000} sends more requests, and
 * {@code -Dstrange.seed} reproduces a run.
 */
@Tag("long")
final class StrangeRequestIT {

    private static final int REQUESTS = Integer.getInteger("strange.requests", 4000);
    private static final long SEED = Long.getLong("strange.seed", System.nanoTime());
    private static final int CLIENTS = 8;
    /** Longer than any response takes; the node closes connections whose request headers never end. */
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int MANAGEMENT_IN = 4;
    private static final String STATUS_LINE = "HTTP/1.1 200";
    private static final String NO_RESPONSE = "none";
    /** A node may be out of capacity or time, or be asked for a feature that it need not implement. */
    private static final Set<String> FAILURES = Set.of("501", "503", "507", "520");
    private static final String FAILURE_LINE = ".* request failed: method=[A-Z]+ route=\\S+"
            + " status=5(03|07|20) [ -~]*";

    @TempDir
    private Path directory;
    private final Map<String, Integer> responses = new ConcurrentSkipListMap<>();

    @Test
    @SuppressWarnings("checkstyle:ConsoleOutput") // the counts are the purpose of a run with many requests
    void unusualRequestsCauseNoServerErrorOrLogLine() throws Exception {
        ProcessNode node = new ProcessNode(directory.resolve("strange"), FreePorts.draw(),
                List.of("--kadmos.peer.bind-host=127.0.0.1", "--kadmos.http.slow-request=1h"));
        try {
            node.start();
            node.awaitOutput("readiness=ready");
            long before = node.output().lines().count();
            sendAll(node);
            System.out.println(REQUESTS + " requests from seed " + SEED + ", answers by status: " + responses);
            assertThat(node.output().lines().skip(before).filter(line -> !line.matches(FAILURE_LINE)).limit(5))
                    .as("lines that strangers have written").isEmpty();
            assertThat(node.put("after", "all")).isIn(201, 204);
        } finally {
            node.kill();
        }
    }

    private void sendAll(ProcessNode node) throws Exception {
        AtomicInteger next = new AtomicInteger();
        try (var clients = Executors.newFixedThreadPool(CLIENTS)) {
            List<Future<?>> running = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                running.add(clients.submit(() -> {
                    for (int j = next.getAndIncrement(); j < REQUESTS; j = next.getAndIncrement()) {
                        send(j, j % MANAGEMENT_IN == 0 ? node.managementAddress() : node.address());
                    }
                    return null;
                }));
            }
            for (Future<?> each : running) {
                each.get();
            }
        }
    }

    private void send(int number, String address) throws IOException {
        StrangeRequest request = StrangeRequest.draw(new SplittableRandom(SEED + number));
        String status = status(request, Integer.parseInt(address.substring(address.indexOf(':') + 1)));
        responses.merge(status, 1, Integer::sum);
        boolean isFailure = status.startsWith("5")
                && (!FAILURES.contains(status) || (status.equals("501") && !request.namesTransferCoding()));
        assertThat(isFailure).as("%s answers %s to request %d of seed %d: %s", address, status, number, SEED,
                request.text()).isFalse();
    }

    /** Shuts down the socket's output, so that the node does not wait for the rest of a request. */
    private static String status(StrangeRequest request, int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(request.bytes());
            socket.shutdownOutput();
            String line = new String(socket.getInputStream().readNBytes(STATUS_LINE.length()),
                    StandardCharsets.ISO_8859_1);
            assertThat(line).matches("(HTTP/1.1 [1-5][0-9][0-9])?");
            return line.isEmpty() ? NO_RESPONSE : line.substring(line.indexOf(' ') + 1);
        } catch (SocketException e) {
            return NO_RESPONSE; // the node closed the connection before reading the whole request
        }
    }
}
