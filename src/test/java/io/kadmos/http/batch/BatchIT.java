package io.kadmos.http.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.http.RunningGateway;

/** Tests batch requests over HTTP. Each test uses its own keys. */
final class BatchIT {

    private static final String TYPE = "Content-Type: application/x-ndjson";
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int LARGE = 100_000;

    private static RunningGateway gateway;

    private final JsonMapper json = new JsonMapper();

    /** Uses a small share of the heap, so that responses must wait for the memory budget. */
    @BeforeAll
    static void start() {
        long share = 100 * (80L << 20) / Runtime.getRuntime().maxMemory() + 1;
        gateway = RunningGateway.start("--kadmos.limits.heap-share=" + Math.min(100, share) + "%");
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    /** A batch must release everything that it reserves. */
    @AfterEach
    void nothingIsHeld() throws InterruptedException {
        await().pollDelay(Duration.ZERO).atMost(TIMEOUT)
                .until(() -> gateway.admission().bytes() + gateway.admission().inFlight(), held -> held == 0);
    }

    @Test
    void respondsLineByLine() {
        List<JsonNode> responses = batch("""
                {"put":"one","text":"hello"}
                {"get":"one"}
                {"put":"two","value":"AP8","contentType":"image/x","ttl":"1h"}
                {"get":"two"}
                {"put":"one","text":"again","ifNoneMatch":"*"}
                {"delete":"one"}
                {"get":"one"}""");
        assertThat(responses).extracting(each -> each.get("status").asInt())
                .containsExactly(201, 200, 201, 200, 412, 204, 404);
        assertThat(responses.get(1).get("text").asString()).isEqualTo("hello");
        assertThat(responses.get(1).get("contentType").asString()).isEqualTo("text/plain;charset=utf-8");
        assertThat(responses.get(3).get("value").asString()).isEqualTo("AP8=");
        assertThat(responses.get(3).has("expiresAt")).isTrue();
        assertThat(responses.get(4).get("etag")).isEqualTo(responses.get(0).get("etag"));
        assertThat(responses.get(6).get("type").asString()).isEqualTo("/problems/not-found");
        assertThat(gateway.get("/kv/two").headers().firstValue("ETag"))
                .contains('"' + responses.get(2).get("etag").asString() + '"');
    }

    @Test
    void returnsValidTextAsText() {
        String text = "\"\\\n\u0001é😀".repeat(5_000);
        gateway.put("/kv/text", text, "Content-Type: text/plain");
        List<JsonNode> responses = batch("""
                {"get":"text"}
                {"put":"text","value":"/w==","contentType":"text/plain"}
                {"get":"text"}
                """);
        assertThat(responses.get(0).get("text").asString()).isEqualTo(text);
        assertThat(responses.get(2).get("value").asString()).isEqualTo("/w==");
        assertThat(responses.get(2).has("text")).isFalse();
    }

    @Test
    void operationsOnOneKeyTakeEffectInTheOrderOfTheirLines() {
        List<JsonNode> responses = batch(IntStream.range(0, 300)
                .mapToObj(i -> "{\"put\":\"same\",\"text\":\"" + i + "\"}\n{\"get\":\"same\"}")
                .collect(Collectors.joining("\n")));
        assertThat(responses).hasSize(600);
        for (int i = 0; i < 300; i++) {
            assertThat(responses.get(2 * i + 1).path("text").asString()).isEqualTo(Integer.toString(i));
        }
    }

    @Test
    void anIdempotencyKeyMeansTheSameInALineAndInAHeader() {
        String etag = gateway.put("/kv/paid", "1", "Idempotency-Key: bill-7").headers().firstValue("ETag")
                .orElseThrow();
        String line = "{\"put\":\"paid\",\"text\":\"%s\",\"idempotencyKey\":\"bill-7\"}";
        assertThat(batch(line.formatted("2")).getFirst().get("status").asInt()).isEqualTo(422);
        JsonNode retried = batch(line.formatted("1")).getFirst();
        assertThat('"' + retried.get("etag").asString() + '"').isEqualTo(etag);
        assertThat(gateway.get("/kv/paid").body()).isEqualTo("1");
    }

    @Test
    void aWrongLineStopsNoOther() {
        List<JsonNode> responses = batch("{\"put\":\"w\",\"text\":\"1\"}\n{\"put\":\n{\"put\":\"w\",\"txt\":\"2\"}\n\n"
                + "{\"put\":\"w\",\"text\":\"" + "x".repeat(2 << 20) + "\"}\n{\"get\":\"w\"}\n");
        assertThat(responses).extracting(each -> each.get("status").asInt()).containsExactly(201, 400, 400, 413, 200);
        assertThat(responses.get(1).get("line").asInt()).isEqualTo(2);
        assertThat(responses.get(1).get("outcome").asString()).isEqualTo("not-applied");
        assertThat(responses.get(4).get("text").asString()).isEqualTo("1");
    }

    @Test
    void refusesABatchWithTooManyOperationsAndAppliesNone() {
        HttpResponse<String> reply = gateway.send("POST", "/kv/", puts("excess/", 1001), TYPE);
        assertThat(reply.statusCode()).isEqualTo(413);
        assertThat(reply.body()).contains("batch-too-large", "\"operations\":1000", "\"outcome\":\"not-applied\"");
        assertThat(gateway.get("/kv/?prefix=excess/").body()).doesNotContain("excess/");
        assertThat(batch(puts("most/", 1000))).hasSize(1000).allMatch(each -> each.get("status").asInt() == 201);
    }

    @Test
    void refusesAForwardedBatchAtTheLimitWithoutWaitingForItsEnd() throws IOException {
        try (Socket socket = connect("Transfer-Encoding: chunked\r\nX-Forwarded-Host: localhost")) {
            sendChunk(socket, puts("forwarded/", 1500));
            assertThat(new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII))
                    .isEqualTo("HTTP/1.1 413");
        }
        assertThat(gateway.get("/kv/?prefix=forwarded/").body()).doesNotContain("forwarded/");
    }

    @Test
    void failsTheTransferOfAStreamedBatchAtTheLimit() throws IOException {
        try (Socket socket = connect("Connection: close\r\nTransfer-Encoding: chunked")) {
            sendChunk(socket, "{\"get\":\"none\"}\n".repeat(1001));
            String reply = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            assertThat(reply.replaceAll("\r\n[0-9a-f]+\r\n", "")).contains("batch-too-large", "\"line\":1001");
            assertThat(reply).doesNotEndWith("\r\n0\r\n\r\n");
        }
    }

    private static String puts(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> "{\"put\":\"" + prefix + i + "\",\"text\":\"\"}\n")
                .collect(Collectors.joining());
    }

    /** The node runs only part of a batch at a time, which leaves capacity for other requests. */
    @Test
    void beginsFewOperationsAtOnce() throws IOException, InterruptedException {
        gateway.put("/kv/first", "x"); // a node that has just started needs its loop to read the stored policies
        Runnable release = gateway.holdUpLoop();
        try (Socket socket = connect("Connection: close\r\nTransfer-Encoding: chunked")) {
            sendChunk(socket, IntStream.range(0, 200).mapToObj(i -> "{\"get\":\"few/" + i + "\"}\n")
                    .collect(Collectors.joining()));
            await().atMost(TIMEOUT).until(() -> gateway.admission().bytes() >= 200 * 1024); // all lines have been read
            assertThat(gateway.admission().inFlight()).isEqualTo(64);
            release.run();
            sendChunk(socket, "");
            String reply = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            assertThat(reply.replaceAll("\r\n[0-9a-f]+\r\n", "").split("/problems/not-found", -1))
                    .as("answers, wherever a chunk ends").hasSize(201);
        } finally {
            release.run();
        }
    }

    @Test
    void endsWhereTheNodeHasNoMemoryLeft() {
        int taken = 0;
        while (gateway.admission().tryReserve(512)) {
            taken += 512;
        }
        try {
            assertThat(batch("{\"get\":\"never-written\"}\n".repeat(3))).as("a small batch is served").hasSize(3)
                    .allMatch(response -> response.get("status").asInt() == 404);
            List<JsonNode> responses = batch("{\"get\":\"a\"}\n".repeat(200));
            assertThat(responses).hasSizeLessThan(200);
            assertThat(responses.getLast().get("status").asInt()).isEqualTo(503);
            assertThat(responses.getLast().get("detail").asString()).contains("all later lines");
            assertThat(gateway.send("POST", "/kv/", puts("a/", 1001), TYPE).statusCode()).isEqualTo(413);
        } finally {
            gateway.admission().release(taken);
        }
    }

    /** The batch is larger than the memory that is left, so it fits only if its first values are freed meanwhile. */
    @Test
    void aLargeBatchStartsEarlyIfTheNodeIsShortOfMemory() {
        int taken = 0;
        while (gateway.admission().tryReserve(LARGE)) {
            taken += LARGE;
        }
        gateway.admission().release(4 << 20);
        try {
            String lines = puts("tight/", 1000).replace("\"\"", "\"" + "x".repeat(8000) + "\"");
            assertThat(batch(lines)).hasSize(1000).allMatch(each -> each.get("status").asInt() == 201);
        } finally {
            gateway.admission().release(taken - (4 << 20));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Idempotency-Key: a", "If-Match: \"a\"", "If-None-Match: *"})
    void refusesHeadersThatAreForOneOperation(String header) {
        HttpResponse<String> reply = gateway.send("POST", "/kv/", "{\"get\":\"a\"}",
                "Content-Type: application/x-ndjson", header);
        assertThat(reply.statusCode()).isEqualTo(400);
        assertThat(reply.body()).contains(header.substring(0, header.indexOf(':')));
    }

    @Test
    void rejectsAnInvalidBatch() {
        assertThat(gateway.send("POST", "/kv/", "{\"get\":\"a\"}").statusCode()).isEqualTo(415);
        assertThat(gateway.send("POST", "/kv/", "x", TYPE, "Content-Encoding: gzip").statusCode()).isEqualTo(415);
        assertThat(gateway.send("POST", "/kv/?ttl=1s", "{\"get\":\"a\"}", TYPE).statusCode()).isEqualTo(400);
        assertThat(gateway.send("POST", "/kv/", "x".repeat(9 << 20), TYPE).statusCode()).isEqualTo(413);
        assertThat(batch("")).isEmpty();
    }

    @Test
    void respondsWhileTheClientContinuesSending() throws IOException {
        try (Socket socket = connect("Transfer-Encoding: chunked")) {
            BufferedReader responses = new BufferedReader(
                    new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
            for (int i = 0; i < 3; i++) {
                sendChunk(socket, "{\"put\":\"talk\",\"text\":\"" + i + "\"}\n{\"get\":\"talk\"}\n");
                assertThat(responses.lines().filter(line -> line.contains("\"text\"")).findFirst().orElseThrow())
                        .contains("\"text\":\"" + i + "\"");
            }
        }
    }

    /** The responses together exceed the node's memory budget for clients. */
    @Test
    void aClientMaySendEverythingBeforeItReads() throws IOException {
        String value = "x".repeat(LARGE);
        IntStream.range(0, 10).forEach(i -> gateway.put("/kv/large/" + i, value, "Content-Type: text/plain"));
        String lines = IntStream.range(0, 400).mapToObj(i -> "{\"get\":\"large/" + i % 10 + "\"}\n")
                .collect(Collectors.joining());
        try (Socket socket = connect("Connection: close\r\nContent-Length: " + lines.length())) {
            socket.getOutputStream().write(lines.getBytes(StandardCharsets.US_ASCII));
            String reply = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            assertThat(reply.split("\"status\":200", -1)).hasSize(401);
            assertThat(reply).doesNotContain("/problems/").endsWith("\r\n0\r\n\r\n");
        }
    }

    /** nginx stops sending a request body as soon as the response begins, and the rest may exceed a limit. */
    @Test
    void startsOnlyAfterABodyOfKnownLengthIsComplete() throws IOException, InterruptedException {
        byte[] first = "{\"put\":\"held\",\"text\":\"1\"}\n{\"put\":\"held\",\"text\":\"2\"}\n"
                .getBytes(StandardCharsets.US_ASCII);
        byte[] last = "{\"get\":\"held\"}\n".getBytes(StandardCharsets.US_ASCII);
        try (Socket socket = connect("Connection: close\r\nContent-Length: " + (first.length + last.length))) {
            socket.getOutputStream().write(first);
            await().atMost(TIMEOUT).until(() -> gateway.admission().bytes() >= 2 * 1024); // both lines have been read
            assertThat(gateway.get("/kv/held").statusCode()).isEqualTo(404);
            assertThat(socket.getInputStream().available()).isZero();
            socket.getOutputStream().write(last);
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .containsSubsequence("\"status\":201", "\"status\":204", "\"text\":\"2\"");
        }
    }

    @Test
    void aClientMayLeaveAtAnyTime() throws IOException {
        String value = "x".repeat(LARGE);
        gateway.put("/kv/left", value);
        for (int lines : List.of(1, 10, 500)) {
            try (Socket socket = connect("Transfer-Encoding: chunked")) {
                sendChunk(socket, "{\"get\":\"left\"}\n{\"put\":\"left\",\"text\":\"1\"}\n".repeat(lines));
            }
        }
        assertThat(gateway.get("/kv/left").statusCode()).isEqualTo(200);
    }

    private static Socket connect(String headers) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.port("local.server.port"));
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        socket.getOutputStream().write(("POST /kv/ HTTP/1.1\r\nHost: x\r\n" + TYPE + "\r\n" + headers + "\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static void sendChunk(Socket socket, String text) throws IOException {
        OutputStream out = socket.getOutputStream();
        out.write((Integer.toHexString(text.length()) + "\r\n" + text + "\r\n").getBytes(StandardCharsets.US_ASCII));
    }

    private List<JsonNode> batch(String lines) {
        HttpResponse<String> reply = gateway.send("POST", "/kv/", lines, TYPE);
        assertThat(reply.statusCode()).isEqualTo(200);
        assertThat(reply.headers().firstValue("Content-Type")).contains("application/x-ndjson");
        return reply.body().lines().map(json::readTree).toList();
    }

    @Test
    @Tag("long")
    void everyLineButTheFirstCountsAgainstTheRateLimit() {
        try (RunningGateway limited = RunningGateway.start("--kadmos.http.rate-limit=1")) {
            List<String> results = limited.send("POST", "/kv/", "{\"get\":\"k\"}\n".repeat(100),
                    "Content-Type: application/x-ndjson").body().lines().toList();
            assertThat(results.getFirst()).doesNotContain("rate-limited");
            assertThat(results).hasSize(100).anyMatch(line -> line.contains("rate-limited"));
        }
    }
}
