package io.kadmos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A URL whose scheme does not fit its port. */
final class WrongSchemeTest {

    /** The texts are those of Tomcat, nginx and Go. */
    @ParameterizedTest
    @ValueSource(strings = {"Bad Request\r\nThis combination of host and port requires TLS.\r\n",
            "<title>400 The plain HTTP request was sent to HTTPS port</title>",
            "Client sent an HTTP request to an HTTPS server.\n"})
    void advisesHttpsForATlsPort(String body) throws IOException {
        assertThat(getFrom("http", body)).contains("requires TLS, so the URL must begin with https://");
    }

    @Test
    void advisesHttpForAPlainPort() throws IOException {
        assertThat(getFrom("https", "")).contains("does not use TLS, so the URL must begin with http://");
    }

    @Test
    void reportsAnyOtherBadRequestWithItsDetail() throws IOException {
        assertThat(getFrom("http", "{\"detail\":\"invalid value: requires TLS\"}"))
                .contains("invalid value: requires TLS");
    }

    private static String getFrom(String scheme, String body) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> serve(server, body));
            Invocation get = Invocation.of(Map.of("KADMOS_URL", scheme + "://127.0.0.1:" + server.getLocalPort()),
                    "get", "a");
            assertThat(get.exitCode()).isOne();
            return get.err();
        }
    }

    /** On a slow machine the first connection may time out, and the command connects again. */
    private static void serve(ServerSocket server, String body) {
        while (!server.isClosed()) {
            respond(server, body);
        }
    }

    private static void respond(ServerSocket server, String body) {
        try (Socket socket = server.accept()) {
            var _ = socket.getInputStream().read(new byte[1 << 16]);
            socket.getOutputStream().write(("HTTP/1.1 400 \r\nContent-Type: "
                    + (body.startsWith("{") ? "application/problem+json" : "text/plain") + "\r\nContent-Length: "
                    + body.length() + "\r\n\r\n" + body).getBytes(StandardCharsets.US_ASCII));
            socket.getInputStream().readAllBytes();
        } catch (SocketException _) {
            // The command has given up this connection, or the test has ended.
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
