package io.kadmos.http.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.DigestUtils;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.Commit;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Written;
import io.kadmos.http.RunningGateway;
import io.kadmos.problem.Problem;
import io.kadmos.service.api.Requester;
import io.kadmos.service.limits.ChunkBudget;
import io.kadmos.service.limits.ValueLimit;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.store.LargeValues;
import io.kadmos.service.store.NodeCalls;

/** Tests values above 1 MiB through one gateway. */
final class LargeValueIT {

    private static final int MIB = 1 << 20;
    private static final int LIMIT = 8 * MIB;
    private static final String TEXT = "Content-Type: text/plain";
    private static final String VALUE = text(3 * MIB + 17);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static RunningGateway gateway;

    @BeforeAll
    static void start() {
        gateway = RunningGateway.start("--kadmos.limits.max-value-bytes=" + LIMIT);
    }

    @AfterEach
    void noMemoryStaysReserved() {
        await().atMost(TIMEOUT).until(() -> gateway.admission().bytes() == 0
                && gateway.bean(LargeValues.class).memory().chunksInMemory() == 0);
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    /** The third length is exactly two chunks. */
    @ParameterizedTest
    @ValueSource(ints = {MIB, MIB + 1, 2 * (MIB - 4096), LIMIT})
    void roundTripsWithALengthAndChunked(int length) {
        String value = text(length);
        assertThat(gateway.put("/kv/sized", value).statusCode()).isIn(201, 204);
        assertThat(gateway.get("/kv/sized").body().equals(value)).isTrue();
        assertThat(gateway.stream("POST", "/kv/sized", bytes(value.toUpperCase(Locale.ROOT))).statusCode())
                .isEqualTo(204);
        assertThat(gateway.get("/kv/sized").body().equals(value.toUpperCase(Locale.ROOT))).isTrue();
    }

    @Test
    void servesRangesAndMetadata() {
        String etag = header(gateway.put("/kv/ranges?ttl=1h", VALUE, TEXT, "Content-Encoding: x-test"), "ETag");
        int chunk = MIB - 4096;
        for (int[] range : new int[][]{{0, 0}, {chunk - 1, chunk}, {chunk, 2 * chunk - 1}, {5, VALUE.length() - 1}}) {
            HttpResponse<String> part = gateway.get("/kv/ranges", "Range: bytes=" + range[0] + "-" + range[1],
                    "If-Range: " + etag);
            assertThat(header(part, "Content-Range"))
                    .isEqualTo("bytes " + range[0] + "-" + range[1] + "/" + VALUE.length());
            assertThat(part.body().equals(VALUE.substring(range[0], range[1] + 1))).isTrue();
        }
        assertThat(gateway.get("/kv/ranges", "Range: bytes=0-0", "If-Range: \"other\"").statusCode()).isEqualTo(200);
        assertThat(gateway.get("/kv/ranges", "Range: bytes=" + VALUE.length() + "-").statusCode()).isEqualTo(416);
        assertThat(gateway.get("/kv/ranges", "If-None-Match: " + etag).statusCode()).isEqualTo(304);
        HttpResponse<String> head = gateway.send("HEAD", "/kv/ranges", "");
        assertThat(Stream.of("Content-Length", "Content-Type", "Content-Encoding").map(name -> header(head, name)))
                .containsExactly(Integer.toString(VALUE.length()), "text/plain", "x-test");
        assertThat(head.headers().firstValue("Kadmos-Expires-At")).isPresent();
    }

    @Test
    void rejectsBeforeTheBodyIsSent() throws IOException {
        gateway.put("/kv/early", "small");
        assertThat(firstStatus("/kv/early", LIMIT, "If-None-Match: *\r\n")).isEqualTo("HTTP/1.1 412");
        assertThat(firstStatus("/kv/early", LIMIT + 1, "")).isEqualTo("HTTP/1.1 413");
        assertThat(firstStatus("/kv/early", LIMIT, "If-Match: *\r\n")).isEqualTo("HTTP/1.1 100");
    }

    @Test
    void aLengthThatExceedsTheFreeAndReclaimableSpaceGets507() {
        try (RunningGateway empty = RunningGateway.start()) {
            LargeValues nearlyFull = new LargeValues(empty.bean(Node.class), empty.bean(NodeCalls.class),
                    empty.bean(ValueLimit.class), new ChunkBudget(2),
                    () -> MIB);
            nearlyFull.requireSpace(MIB);
            assertThatThrownBy(() -> nearlyFull.requireSpace(MIB + 1))
                    .isInstanceOfSatisfying(Problem.class, problem -> assertThat(problem.status()).isEqualTo(507));

            empty.put("/kv/replaced", VALUE);
            empty.put("/kv/replaced", "small");
            await().atMost(TIMEOUT).ignoreException(Problem.class)
                    .untilAsserted(() -> nearlyFull.requireSpace(MIB + 1));
        }
    }

    @Test
    void aFailedUploadLeavesTheOldValue() throws IOException {
        gateway.put("/kv/kept", "old");
        assertThat(gateway.put("/kv/kept", VALUE, "Content-MD5: " + "0".repeat(32)).body()).contains("does not match");
        assertThat(gateway.stream("PUT", "/kv/kept", new byte[LIMIT + 1]).statusCode()).isEqualTo(413);
        for (String framing : List.of("Content-Length: 5000000\r\n\r\n",
                "Transfer-Encoding: chunked\r\n\r\n500000\r\n")) {
            try (Socket socket = connect()) {
                socket.getOutputStream().write(bytes("PUT /kv/kept HTTP/1.1\r\nHost: localhost\r\n" + framing + VALUE));
                socket.shutdownOutput();
                assertThat(status(socket)).isEqualTo("HTTP/1.1 400");
            }
        }
        assertThat(gateway.get("/kv/kept").body()).isEqualTo("old");
        assertThat(gateway.stream("PUT", "/kv/kept", bytes(VALUE),
                "Content-MD5: " + DigestUtils.md5DigestAsHex(bytes(VALUE))).statusCode()).isEqualTo(204);
    }

    @Test
    void aRetriedConditionalUploadIsAppliedOnce() {
        String[] headers = {"If-None-Match: *", "Idempotency-Key: once"};
        HttpResponse<String> first = gateway.put("/kv/once", VALUE, headers);
        HttpResponse<String> again = gateway.put("/kv/once", VALUE, headers);
        assertThat(List.of(first.statusCode(), again.statusCode())).containsOnly(201);
        assertThat(header(again, "ETag")).isEqualTo(header(first, "ETag"));
        assertThat(gateway.put("/kv/once", VALUE, "If-None-Match: *", "Idempotency-Key: other").statusCode())
                .isEqualTo(412);
    }

    @Test
    void otherRequestsNeverShowOrChangeTheManifest() {
        String key = "/kv/others/a";
        try (Stream<String> events = gateway.lines(key + "?follow&values=true").body()) {
            gateway.put(key, VALUE, TEXT);
            assertThat(events.filter(line -> line.startsWith("data:")).findFirst().orElseThrow())
                    .contains("\"bytes\":" + VALUE.length(), "text/plain", "\"valueOmitted\":true");
        }
        assertThat(gateway.send("POST", key + "?append", "x").statusCode()).isEqualTo(413);
        assertThat(gateway.send("POST", key + "?add=1", "").statusCode()).isEqualTo(409);
        assertThat(gateway.send("PATCH", key, "1", "Content-Type: application/merge-patch+json").statusCode())
                .isEqualTo(413);
        assertThat(gateway.send("POST", key + "?touch&ttl=1h", "").statusCode()).isEqualTo(204);
        assertThat(gateway.send("POST", "/kv/", "{\"get\":\"others/a\"}", "Content-Type: application/x-ndjson").body())
                .contains("\"status\":413", "\"size\":" + VALUE.length());
        assertThat(gateway.get("/kv/?prefix=others/").body()).contains("\"bytes\":" + VALUE.length(), "text/plain");
        for (String path : List.of(key, "/kv/others/")) {
            assertThat(gateway.send("PROPFIND", path, "", "Depth: 1").body()).contains(">" + VALUE.length() + "<",
                    "text/plain");
        }
        assertThat(gateway.get("/cluster/explain?key=others/a").body()).contains("\"outcome\":\"found\"");
        for (HttpResponse<String> whole : List.of(gateway.send("LOCK", key, "me"), gateway.send("UNLOCK", key, "me"),
                gateway.get(key + "?wait=1s"), gateway.get(key + "?consistency=local"))) {
            assertThat(whole.statusCode()).isEqualTo(whole.request().method().equals("GET") ? 200 : 423);
            assertThat(whole.body().equals(VALUE)).isTrue();
        }
    }

    @Test
    void aMissingChunkFailsTheTransfer() {
        gateway.put("/kv/broken", VALUE, "Content-Encoding: x-test");
        KeyOperations operations = gateway.bean(KeyOperations.class);
        Manifest manifest = Manifest.of(((Read) operations.readUnlimited(Requester.NODE, Key.of("broken"))).value()
                .orElseThrow().body()).orElseThrow();
        assertThat(operations.writeUnlimited(Requester.NODE, manifest.upload().chunkKey(2),
                new Mutation(OpId.once(1), Conditions.NONE, new Mutation.Effect.Delete()))).isInstanceOf(Written.class);

        assertThatThrownBy(() -> gateway.get("/kv/broken")).isInstanceOf(UncheckedIOException.class);
        HttpResponse<String> refused = gateway.get("/kv/broken", "Range: bytes=" + 2 * manifest.chunkBytes() + "-");
        assertThat(refused.statusCode()).isEqualTo(503);
        assertThat(refused.body()).contains("is missing");
        assertThat(refused.headers().map()).doesNotContainKeys("Content-Encoding", "Content-Range");
    }

    @Test
    void moreStreamsThanPermitsWaitForTheirTurn() {
        LargeValues scarce = new LargeValues(gateway.bean(Node.class), gateway.bean(NodeCalls.class),
                gateway.bean(ValueLimit.class), new ChunkBudget(2), () -> 0);
        assertThat(IntStream.range(0, 4).boxed().gather(Gatherers.mapConcurrent(4, i -> {
            try {
                return scarce.write(Requester.NODE, Key.of("queued/" + i), -1,
                        new ByteArrayInputStream(new byte[2 * MIB]),
                        () -> new Commit(OpId.once(1), Conditions.NONE, "a/b", "", null));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }))).hasSize(4).hasOnlyElementsOfType(Written.class);
        assertThat(scarce.memory().chunksInMemory()).isZero();
    }

    private static String firstStatus(String path, int length, String headers) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(bytes("PUT " + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
                    + length + "\r\nExpect: 100-continue\r\n" + headers + "\r\n"));
            return status(socket);
        }
    }

    private static Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.port("local.server.port"));
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        return socket;
    }

    private static String status(Socket socket) throws IOException {
        return new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()), StandardCharsets.US_ASCII);
    }

    private static String header(HttpResponse<String> response, String name) {
        return response.headers().firstValue(name).orElseThrow();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static String text(int length) {
        byte[] random = new byte[length];
        new Random(length).nextBytes(random);
        return Base64.getEncoder().encodeToString(random).substring(0, length);
    }
}
