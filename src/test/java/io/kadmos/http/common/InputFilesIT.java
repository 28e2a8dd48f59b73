package io.kadmos.http.common;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import io.kadmos.http.RunningGateway;

/** JSON request bodies as editors, shells and JSON libraries write them. */
final class InputFilesIT {

    private static final String TEXT = "é😀";
    private static final String LINES = "application/x-ndjson";
    private static final String HEADER = "{\"kadmos\":1,\"cluster\":\"c\",\"clusterId\":\"\","
            + "\"startedAt\":\"2026-01-01T00:00:00Z\"}\n";

    private static RunningGateway gateway;
    private static String clusterId;

    /** A valid request, and a part of the response that shows that its body was understood. */
    record Input(String method, String target, String type, String body, String result) {

        String send(byte[] bytes) {
            gateway.put("/kv/json", "{}");
            HttpResponse<byte[]> response = gateway.stream(method, target, bytes, "Content-Type: " + type);
            return response.statusCode() == 204 ? gateway.get("/kv/json").body() : new String(response.body(), UTF_8);
        }
    }

    static Stream<Input> inputs() {
        String json = "application/json";
        return Stream.of(
                new Input("POST", "/kv/", LINES, "{\"put\":\"a\",\"text\":\"" + TEXT + "\"}\n{\"get\":\"a\"}\n", TEXT),
                new Input("POST", "/cluster/import?existing=replace", LINES, backup(TEXT, "a/b", ""),
                        "{\"imported\":1,"),
                new Input("PATCH", "/kv/json", "application/merge-patch+json", "{\"a\":\"" + TEXT + "\"\n}\n", "\"é"),
                new Input("POST", "/cluster/recover", json, "{\"note\":\"" + TEXT + "\",\n\"lost\":[]}\n", "\"preview"),
                new Input("POST", "/cluster/damaged?confirm=" + clusterId, json,
                        "{\"keys\":[\"" + TEXT + "?\"\n]}\n", "\"lost\":[\"é"));
    }

    @BeforeAll
    static void start() {
        gateway = RunningGateway.start();
        clusterId = gateway.get("/cluster").body().replaceAll("^.*?\"id\":\"([0-9a-f]{40}).*$", "$1");
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    @ParameterizedTest
    @MethodSource("inputs")
    void readsCrlfByteOrderMarksAndBlankLines(Input input) {
        String windows = input.body().replace("\n", "\r\n");
        String spaced = "\n" + input.body().replace("\n", "\n\n" + " \t".repeat(20) + "\n");
        for (byte[] body : List.of(windows.getBytes(UTF_8), spaced.getBytes(UTF_8),
                ("\uFEFF" + spaced).getBytes(UTF_8))) {
            assertUnderstood(input, body);
        }
    }

    @ParameterizedTest
    @MethodSource("inputs")
    void readsUtf16OnlyInAWholeBodyWithAByteOrderMark(Input input) {
        for (Charset charset : List.of(UTF_16LE, UTF_16BE)) {
            byte[] marked = ("\uFEFF" + input.body()).getBytes(charset);
            if (input.type().equals(LINES)) {
                assertThat(input.send(marked)).contains("must be UTF-8");
            } else {
                assertUnderstood(input, marked);
            }
            assertThat(input.send(input.body().getBytes(charset))).contains("must be UTF-8");
        }
    }

    @Test
    void aBatchInUtf16FailsAsAWholeButTypographicQuotesOnlyInTheirLine() {
        String lines = "{“put”:\"a\"}\n{\"put\":\"quoted\",\"text\":\"b\"}\n";
        String utf16 = new String(lines.getBytes(UTF_16LE), ISO_8859_1);
        assertThat(gateway.send("POST", "/kv/", utf16, "Content-Type: " + LINES).statusCode()).isEqualTo(400);
        assertThat(batch(lines)).contains("\"status\":400", "\"status\":201");
    }

    private static void assertUnderstood(Input input, byte[] body) {
        assertThat(input.send(body)).as(HexFormat.of().formatHex(body, 0, 6)).doesNotContain("/problems/")
                .contains(input.result().equals(TEXT) ? "\"text\":\"é" : input.result());
    }

    @ParameterizedTest
    @MethodSource("inputs")
    void namesCauseAndPositionOfAnError(Input input) throws IOException {
        assertThat(input.send("\n  {\"a\" \"b\"}".getBytes(UTF_8))).contains("colon", "column 8")
                .containsPattern("line 2|\"line\":2").doesNotContain("Source", "Feature");
        assertThat(input.send(input.body().getBytes(ISO_8859_1))).contains("/problems/bad-request", "UTF-8");
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(compressed)) {
            gzip.write(input.body().getBytes(UTF_8));
        }
        assertThat(input.send(compressed.toByteArray())).contains("/problems/bad-request",
                input.target().startsWith("/cluster/import") ? "Content-Encoding: gzip" : "gzip");
    }

    @Test
    void aBatchAcceptsTheLargestValueHoweverItIsEscaped() {
        for (String value : List.of("я".repeat(1 << 19), "\u0001".repeat(1 << 20), "😀".repeat(1 << 18))) {
            assertThat(batch("{\"put\":\"big\",\"text\":\"" + escaped(value) + "\"}")).startsWith("{\"status\":20");
            assertThat(gateway.get("/kv/big").body().equals(value)).isTrue();
        }
        assertThat(batch("{\"put\":\"big\",\"text\":\"" + escaped("я".repeat(1 << 19)) + "x\"}"))
                .contains("value-too-large");
    }

    @Test
    void batchAndImportAcceptTheLargestValueInEscapedBase64() {
        String value = "x".repeat(1 << 20);
        String base64 = escaped(Base64.getEncoder().encodeToString(value.getBytes(UTF_8)));
        assertThat(restore(backup("restored", "a/b", base64))).startsWith("{\"imported\":1,");
        assertThat(gateway.get("/kv/restored").body().equals(value)).isTrue();
        assertThat(batch("{\"put\":\"batched\",\"value\":\"" + base64 + "\"}")).startsWith("{\"status\":201");
        assertThat(gateway.get("/kv/batched").body().equals(value)).isTrue();
    }

    /** Version 0.1.0 exports the content encoding that a later version stored as a part of the content type. */
    @Test
    void importsAContentEncodingInsideTheContentType() {
        assertThat(restore(backup("rolled-back", "text/plain\\u001fgzip", "MQ=="))).startsWith("{\"imported\":1,");
        HttpResponse<String> read = gateway.get("/kv/rolled-back");
        assertThat(read.headers().firstValue("Content-Type")).contains("text/plain");
        assertThat(read.headers().firstValue("Content-Encoding")).contains("gzip");
        assertThat(restore(backup("rolled-back", "text/plain\\u001fa\\r\\nb", ""))).contains("bad-request");
    }

    @Test
    void anImportReportsWhatItsBackupLacks() {
        assertThat(restore(HEADER + "{\"keys\":0,\"missing\":2,\"damaged\":[\"a\",\"b\"],\"gaps\":[7]}")).isEqualTo(
                "{\"imported\":0,\"skipped\":0,\"failed\":0,\"missing\":2,\"damaged\":[\"a\",\"b\"],\"gaps\":[7]}");
    }

    @Test
    void aBatchNamesAWeakTag() {
        String etag = gateway.put("/kv/weak", "1").headers().firstValue("Kadmos-Version").orElseThrow();
        assertThat(batch("{\"delete\":\"weak\",\"ifMatch\":\"W/\\\"" + etag + "\\\"\"}")).contains("412", "weak ETag");
    }

    private static String backup(String key, String contentType, String base64) {
        return HEADER + "{\"key\":\"" + key + "\",\"contentType\":\"" + contentType + "\",\"value\":\"" + base64
                + "\"}\n{\"keys\":1}\n";
    }

    private static String escaped(String text) {
        StringBuilder escaped = new StringBuilder();
        text.chars().forEach(each -> escaped.append("\\u").append(HexFormat.of().toHexDigits((char) each)));
        return escaped.toString();
    }

    private static String batch(String lines) {
        return gateway.send("POST", "/kv/", lines, "Content-Type: " + LINES).body();
    }

    private static String restore(String backup) {
        return gateway.send("POST", "/cluster/import?existing=replace", backup).body();
    }
}
