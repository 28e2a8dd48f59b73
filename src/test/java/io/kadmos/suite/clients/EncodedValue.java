package io.kadmos.suite.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;

import io.kadmos.http.RunningGateway;

/** A text that is stored with {@code Content-Encoding: gzip}. A listing omits the large one, which has 430 KB. */
enum EncodedValue {

    SMALL(1_000), LARGE(200_000);

    private final int lines;

    EncodedValue(int lines) {
        this.lines = lines;
    }

    /** The stored bytes. */
    byte[] bytes() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(IntStream.range(0, lines).mapToObj(i -> i + "\n").collect(Collectors.joining()).getBytes(UTF_8));
        }
        return bytes.toByteArray();
    }

    /** The SHA-256 of the stored bytes, as the drivers print it. */
    String digest() throws IOException {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes()));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform must offer SHA-256", e);
        }
    }

    void store(RunningGateway node, String key) throws IOException {
        assertThat(node.stream("PUT", "/kv/" + key, bytes(), "Content-Type: text/plain", "Content-Encoding: gzip")
                .statusCode()).isEqualTo(201);
    }
}
