package io.kadmos.http.batch;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.http.RunningGateway;

/** When the response to a chunked batch begins. A proxy that is written in Go discards unread input at that moment. */
final class ForwardedBatchIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    /** So many that their results overflow Tomcat's buffer before the last line starts. */
    private static final int LINES = 300;
    private static final String CREATED = "\"status\":201";

    @ParameterizedTest
    @ValueSource(strings = {"none", "native", "framework"})
    void holdsTheOperationsUntilTheBodyHasEndedOnlyWithAForwardedHost(String strategy) throws IOException {
        try (RunningGateway gateway = RunningGateway.start("--server.forward-headers-strategy=" + strategy)) {
            try (Socket traefik = beginBatch(gateway, "held/", "X-Forwarded-Host: localhost\r\n")) {
                await().atMost(TIMEOUT).until(() -> gateway.admission().bytes() >= LINES * 1024); // all have been read
                assertThat(gateway.get("/kv/held/1").statusCode()).isEqualTo(404);
                assertThat(traefik.getInputStream().available()).isZero();
                traefik.getOutputStream().write("0\r\n\r\n".getBytes(US_ASCII));
                String results = new String(traefik.getInputStream().readAllBytes(), US_ASCII)
                        .replaceAll("\r\n\\p{XDigit}+\r\n", ""); // the sizes of the chunks
                assertThat(results.lines().filter(line -> line.contains(CREATED))).hasSize(LINES);
            }
            try (Socket haproxy = beginBatch(gateway, "streamed/", "")) {
                BufferedReader results = new BufferedReader(new InputStreamReader(haproxy.getInputStream(), US_ASCII));
                assertThat(results.lines().anyMatch(line -> line.contains(CREATED))).isTrue();
            }
        }
    }

    /** Sends all lines, but not the end of the body. */
    private static Socket beginBatch(RunningGateway gateway, String prefix, String headers) throws IOException {
        String lines = IntStream.rangeClosed(1, LINES).mapToObj(i -> "{\"put\":\"" + prefix + i + "\",\"text\":\"\"}\n")
                .collect(Collectors.joining());
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.port("local.server.port"));
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        socket.getOutputStream().write(("POST /kv/ HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
                + "Content-Type: application/x-ndjson\r\nTransfer-Encoding: chunked\r\nX-Forwarded-For: 192.0.2.1\r\n"
                + headers + "\r\n" + Integer.toHexString(lines.length()) + "\r\n" + lines + "\r\n").getBytes(US_ASCII));
        return socket;
    }
}
