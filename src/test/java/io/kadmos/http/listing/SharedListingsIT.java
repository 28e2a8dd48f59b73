package io.kadmos.http.listing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;

/** Streamed listings whose client does not read. */
final class SharedListingsIT {

    private static final String GREEDY = "Authorization: Bearer the-token-of-greedy";
    private static final String OTHER = "Authorization: Bearer the-token-of-other";
    private static final String LINES = "Accept: application/x-ndjson";

    private final List<Socket> stalled = new ArrayList<>();

    @AfterEach
    void disconnect() throws IOException {
        for (Socket each : stalled) {
            each.close();
        }
    }

    @Test
    void aTokenThatHoldsAllListingsDoesNotBlockAnother(@TempDir Path directory) throws IOException {
        Path tokens = Files.writeString(directory.resolve("tokens.yaml"), "tokens:\n"
                + TokenFile.token("greedy", "a/", "read, write") + TokenFile.token("other", "b/", "read"));
        try (RunningGateway node = RunningGateway.start("--kadmos.http.auth.mode=token",
                "--kadmos.http.auth.tokens-file=" + tokens,
                "--server.tomcat.connection-timeout=5m")) {
            node.send("POST", "/kv/",
                    IntStream.range(0, 1_000).mapToObj("{\"put\":\"a/%d\",\"text\":\"\"}\n"::formatted)
                            .collect(Collectors.joining()),
                    GREEDY, "Content-Type: application/x-ndjson");
            for (int i = 0; i < 32; i++) {
                assertThat(stall(node)).isEqualTo("HTTP/1.1 207");
            }
            assertThat(node.get("/kv/", GREEDY, LINES).statusCode()).isEqualTo(503);
            assertThat(node.get("/kv/", OTHER, LINES).statusCode()).isEqualTo(200);
            assertThat(node.send("PROPFIND", "/dav/", "", OTHER, "Depth: 1").statusCode()).isEqualTo(207);
            disconnect();
        }
    }

    /** The response repeats the long name of a property for each key, so it exceeds the socket buffers. */
    private String stall(RunningGateway node) throws IOException {
        String body = "<propfind xmlns='DAV:'><prop>" + IntStream.range(0, 10)
                .mapToObj(each -> "<" + "p".repeat(800) + each + "/>").collect(Collectors.joining())
                + "</prop></propfind>";
        Socket socket = new Socket();
        stalled.add(socket);
        socket.setReceiveBufferSize(1);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.port("local.server.port")));
        socket.getOutputStream().write(("PROPFIND /dav/a/ HTTP/1.1\r\nHost: localhost\r\nDepth: 1\r\n" + GREEDY
                + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body).getBytes(StandardCharsets.US_ASCII));
        return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
    }
}
