package io.kadmos.http.access;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;
import io.kadmos.http.events.EventFeed;

/** Requests as proxies and simple clients send them, to a node that listens on loopback only and has tokens. */
final class ProxiedClientsIT {

    private static final int CONNECTIONS = 100;
    /** Larger than Tomcat's default for discarded bodies plus the socket buffers of both sides. */
    private static final int BODY_MIB = 24;

    private static TokenFile tokens;
    private static RunningGateway gateway;

    private final List<Socket> sockets = new ArrayList<>();

    @BeforeAll
    static void start() {
        tokens = TokenFile.create();
        gateway = RunningGateway.start("--server.address=127.0.0.1", "--kadmos.http.auth.mode=token",
                "--kadmos.limits.max-value-bytes=1MB",
                "--kadmos.http.auth.tokens-file=" + tokens.path(), "--server.tomcat.max-connections=" + CONNECTIONS);
    }

    @AfterAll
    static void stop() {
        gateway.close();
        tokens.delete();
    }

    @AfterEach
    void disconnect() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Test
    void acceptsThePublicHostNameBecauseTokensStopDnsRebinding() throws IOException {
        assertThat(status(send("GET /cluster", "Host: kv.example.com", TokenFile.ADMIN))).isEqualTo(200);
        assertThat(status(send("GET /cluster", "Host: kv.example.com"))).isEqualTo(401);
    }

    @Test
    void oneAddressMayOpenAllEventStreams() throws IOException {
        for (int i = 0; i < EventFeed.MAX_SUBSCRIBERS; i++) {
            assertThat(status(send("GET /cluster/events", "Host: localhost", TokenFile.ADMIN))).isEqualTo(200);
        }
    }

    @Test
    void oneAddressMayKeepMoreConnectionsThanItsShare() throws IOException {
        for (int i = 0; i < CONNECTIONS * 9 / 10; i++) {
            assertThat(status(send("HEAD /kv/absent", "Host: localhost", TokenFile.ADMIN))).isEqualTo(404);
        }
        for (Socket pooled : sockets) {
            pooled.getOutputStream().write("HEAD /cluster HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII));
            assertThat(status(pooled)).isEqualTo(401);
        }
    }

    @ParameterizedTest
    @CsvSource({"PUT /kv/a, true, , 413", "POST /kv/, true, , 413", "POST /kv/a?append, true, , 413",
            "PUT /kv/a, false, , 401", "PUT /kv/a?ttl=never, true, , 400", "PUT /kv/a/../b, true, , 400",
            "PUT /nowhere, true, , 404", "PUT /cluster, true, , 405", "POST /cluster/import, true, , 400",
            "PUT /kv/a, true, Origin: https://other.example, 403", "PUT /kv/a, true, Connection: close, 413"})
    void clientThatSendsBeforeItReadsReceivesTheRejection(String request, boolean hasToken, @Nullable String header,
            int status) throws IOException {
        Socket socket = send(request, "Host: localhost", hasToken ? TokenFile.ADMIN : "Accept: */*",
                header == null ? "Accept: */*" : header, "Content-Type: application/x-ndjson",
                "Content-Length: " + (BODY_MIB << 20));
        byte[] mebibyte = "x".repeat(1 << 20).getBytes(US_ASCII);
        for (int i = 0; i < BODY_MIB; i++) {
            socket.getOutputStream().write(mebibyte);
        }
        assertThat(status(socket)).isEqualTo(status);
    }

    @Test
    void clientThatSendsChunksBeforeItReadsReceivesTheRejection() throws IOException {
        Socket socket = send("PUT /kv/a", "Host: localhost", TokenFile.ADMIN, "Transfer-Encoding: chunked");
        byte[] chunk = ("100000\r\n" + "x".repeat(1 << 20) + "\r\n").getBytes(US_ASCII);
        for (int i = 0; i < BODY_MIB; i++) {
            socket.getOutputStream().write(chunk);
        }
        socket.getOutputStream().write("0\r\n\r\n".getBytes(US_ASCII));
        assertThat(status(socket)).isEqualTo(413);
    }

    private Socket send(String request, String... headers) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.port("local.server.port"));
        sockets.add(socket);
        socket.setSoTimeout(30_000);
        socket.getOutputStream()
                .write((request + " HTTP/1.1\r\n" + String.join("\r\n", headers) + "\r\n\r\n").getBytes(US_ASCII));
        return socket;
    }

    /** Reads the status line and the headers of a response. */
    private static int status(Socket socket) throws IOException {
        BufferedReader reader = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
        List<String> head = reader.lines().takeWhile(line -> !line.isEmpty()).toList();
        assertThat(head).as("the response").isNotEmpty();
        return Integer.parseInt(head.getFirst().split(" ", -1)[1]);
    }
}
