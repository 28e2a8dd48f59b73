package io.kadmos.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Describes the exceptions that the JDK's client really throws. */
final class IoFailuresTest {

    private static final OptionNames NAMES = new OptionNames("--url", "--token", "--ca-file");

    @ParameterizedTest
    @CsvSource({"http, false, ''", "http, true, ''", "https, false, ''", "https, true, ''", "http, false, HTTP/1.1 2"})
    void saysThatTheNodeClosedTheConnection(String scheme, boolean resets, String response) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
                HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            Thread.ofPlatform().daemon().start(() -> closeEachConnection(server, resets, response));
            HttpRequest request = HttpRequest.newBuilder(URI.create(scheme + "://127.0.0.1:" + server.getLocalPort()))
                    .build();

            IOException failure = catchIOException(() -> client.send(request, BodyHandlers.discarding()));

            assertThat(IoFailures.describe(failure, NAMES)).as("%s", failure)
                    .startsWith("the node closed the connection");
        }
    }

    @Test
    void keepsTheCauseOfATlsAlertAndTheReasonThatANodeGave() {
        assertThat(IoFailures.describe(new SSLHandshakeException("Received fatal alert: bad_certificate"), NAMES))
                .isEqualTo("TLS failed (see --ca-file): Received fatal alert: bad_certificate");
        assertThat(IoFailures.describe(new EOFException("the node is stopping"), NAMES))
                .isEqualTo("the node is stopping");
    }

    private static void closeEachConnection(ServerSocket server, boolean resets, String response) {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                var _ = socket.getInputStream().read(new byte[1 << 16]);
                socket.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
                socket.setSoLinger(resets, 0);
            } catch (IOException _) {
                // The test has closed the server.
            }
        }
    }
}
