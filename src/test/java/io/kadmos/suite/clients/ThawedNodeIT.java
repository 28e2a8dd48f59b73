package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;

/**
 * A node that wakes from a freeze executes none of the writes that have waited in its sockets, directly or behind
 * HAProxy, although their connections are still open. {@code -Dfreeze.seconds=960} outlasts the idempotency records.
 */
@Tag("long")
@Order(1)
final class ThawedNodeIT {

    private static final Duration FREEZE = Duration.ofSeconds(Long.getLong("freeze.seconds", 31));
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String BATCH = "POST /kv/ HTTP/1.1\r\nContent-Type: application/x-ndjson";

    private final List<Socket> sockets = new ArrayList<>();

    @AfterEach
    void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Test
    void executesNoAbandonedWriteExceptAHarmlessRenewal(@TempDir Path directory) throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, List.of("alice", "bob", "carol"),
                ProcessCluster.LONG_DEADLINE).withFewSlots()) {
            cluster.form();
            ProcessNode alice = cluster.node("alice");
            ProcessNode bob = cluster.node("bob");
            // The health check asks another node, so that the proxy still forwards however slowly this test sends.
            try (Haproxy proxy = new Haproxy(directory, ProxyConfiguration.haproxy(List.of(alice.address()),
                    List.of(port(bob.managementAddress()))))) {
                String first = "{\"put\":\"started\",\"text\":\"v0\"}\n";
                String second = "{\"put\":\"key\",\"text\":\"v0\"}\n";
                Socket running = send(port(alice.address()), BATCH, "Transfer-Encoding: chunked", chunk(first));
                await().atMost(TIMEOUT).until(() -> bob.get("started").statusCode() == 200);

                String renewal = "POST /kv/lock?renew=" + bob.post("/kv/lock?lock&lease&ttl=1h", "holder").headers()
                        .firstValue("Kadmos-Lease").orElseThrow();

                alice.pause();
                // The signal takes a moment, and a connection that the node accepts meanwhile would time out.
                await().atMost(TIMEOUT).until(() -> bob.cluster("/nodes").toString().contains("\"suspect\""));
                Socket extending = send(port(alice.address()), renewal + "&ttl=1h HTTP/1.1", "");
                Socket shortening = send(port(alice.address()), renewal + "&ttl=1ms HTTP/1.1", "");
                Socket ended = send(port(alice.address()), renewal.replace("lock", "deleted") + "&ttl=1h HTTP/1.1", "");
                write(running, chunk(second) + chunk(""));
                List<Socket> direct = sendWrites(port(alice.address()));
                sendWrites(proxy.port());
                await().atMost(TIMEOUT).until(() -> bob.put("key", "v9") / 100 == 2);
                await().atMost(TIMEOUT).until(() -> bob.put("folder/file", "v9") / 100 == 2);
                Thread.sleep(FREEZE);
                alice.resume();

                assertThat(response(extending)).startsWith("HTTP/1.1 200");
                assertThat(response(shortening)).contains("503", "has been paused");
                assertThat(response(ended)).contains("lock-lost");
                for (Socket socket : direct) {
                    assertThat(response(socket)).contains("503", "has been paused", "\"outcome\":\"not-applied\"");
                }
                await().atMost(TIMEOUT).until(() -> alice.put("later", "v1") / 100 == 2);
                assertThat(alice.output()).contains("this node was paused for");
                assertThat(bob.get("key").body()).isEqualTo("v9");
                assertThat(bob.get("folder/file").body()).isEqualTo("v9");
                assertThat(bob.get("deleted").statusCode()).isEqualTo(404);
            }
        }
    }

    private List<Socket> sendWrites(int port) throws IOException {
        return List.of(send(port, "PUT /kv/key HTTP/1.1\r\nIdempotency-Key: " + port, "v0"),
                send(port, "PUT /kv/deleted HTTP/1.1", "v0"), send(port, "DELETE /dav/folder/ HTTP/1.1", ""),
                send(port, "POST /kv/deleted?lock&lease&ttl=1h HTTP/1.1", "holder"),
                send(port, BATCH, "{\"delete\":\"key\"}\n"),
                send(port, "POST /txn HTTP/1.1", "{\"then\":[{\"delete\":\"key\"}]}"));
    }

    private Socket send(int port, String head, String body) throws IOException {
        return send(port, head, "Content-Length: " + body.length(), body);
    }

    private Socket send(int port, String head, String framing, String start) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(socket);
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        write(socket, head + "\r\nHost: localhost\r\nConnection: close\r\n" + framing + "\r\n\r\n" + start);
        return socket;
    }

    private static String chunk(String text) {
        return Integer.toHexString(text.length()) + "\r\n" + text + "\r\n";
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String response(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private static int port(String address) {
        return URI.create("http://" + address).getPort();
    }
}
