package io.kadmos.http.watch;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.http.RunningGateway;

/** Tests long polls: requests that wait for a change. */
@Tag("long")
final class WaitIT {

    private static RunningGateway gateway;

    @BeforeAll
    static void start() {
        gateway = RunningGateway.start();
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    @Test
    void respondsWhenTheValueChanges() {
        String tag = tag(gateway.put("/kv/color", "one"));
        HttpResponse<String> reply = after(() -> gateway.put("/kv/color", "two"), "/kv/color", "If-None-Match: " + tag);
        assertThat(reply.statusCode()).isEqualTo(200);
        assertThat(reply.body()).isEqualTo("two");
        assertThat(gateway.get("/kv/color?wait=20s", "If-None-Match: " + tag).body()).isEqualTo("two");
        assertThat(gateway.get("/kv/color?wait=20s").body()).isEqualTo("two");
    }

    @Test
    void respondsWhenTheValueIsGone() {
        String tag = tag(gateway.put("/kv/lock", "mine"));
        assertThat(
                after(() -> gateway.send("DELETE", "/kv/lock", ""), "/kv/lock", "If-None-Match: " + tag).statusCode())
                .isEqualTo(404);
        assertThat(gateway.get("/kv/lock?wait=20s", "If-None-Match: " + tag).statusCode()).isEqualTo(404);
        gateway.put("/kv/lock?ttl=1s", "mine");
        assertThat(gateway.get("/kv/lock?wait=20s", "If-None-Match: *").statusCode()).isEqualTo(404);
    }

    @Test
    void respondsWhenThereIsAValue() {
        HttpResponse<String> reply = after(() -> gateway.put("/kv/born", "x"), "/kv/born");
        assertThat(reply.statusCode()).isEqualTo(200);
    }

    /** The option --etag-compare of curl sends this tag while its file is empty. */
    @Test
    void waitsForAnAbsentKeyIfTheTagIsEmpty() {
        String empty = "If-None-Match: \"\"";
        assertThat(after(() -> gateway.put("/kv/unsaved", "x"), "/kv/unsaved", empty).body())
                .isEqualTo("x");
        assertThat(gateway.get("/kv/unsaved?wait=5m", empty).body()).isEqualTo("x");
    }

    @Test
    void respondsAtOnceToAForeignTagOfAnAbsentKey() {
        assertThat(gateway.get("/kv/nothing?wait=5m", "If-None-Match: \"unknown\"").statusCode()).isEqualTo(404);
    }

    @Test
    void respondsLikeAGetAfterTheTimeout() {
        String tag = tag(gateway.put("/kv/still", "x"));
        HttpResponse<String> same = gateway.get("/kv/still?wait=300ms", "If-None-Match: " + tag);
        assertThat(same.statusCode()).isEqualTo(304);
        assertThat(tag(same)).isEqualTo(tag);
        assertThat(gateway.get("/kv/still?wait=0", "If-None-Match: " + tag).statusCode()).isEqualTo(304);
        assertThat(gateway.get("/kv/nothing?wait=300ms").statusCode()).isEqualTo(404);
        assertThat(gateway.send("HEAD", "/kv/still?wait=300ms", "", "If-None-Match: " + tag).statusCode())
                .isEqualTo(304);
    }

    @ParameterizedTest
    @ValueSource(strings = {"wait=", "wait=soon", "wait=6m", "wait=-1s", "wait=1s&wait=2s",
            "wait=1s&consistency=local"})
    void rejectsInvalidArguments(String query) {
        HttpResponse<String> reply = gateway.get("/kv/color?" + query);
        assertThat(reply.statusCode()).isEqualTo(400);
        assertThat(reply.body()).contains("wait");
    }

    @Test
    void freesThePlaceOfAClientThatHasLeft() throws IOException {
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), gateway.port("local.server.port"))) {
            client.getOutputStream()
                    .write("GET /kv/never?wait=5m HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII));
            awaitWaiting(1);
        }
        awaitWaiting(0);
    }

    private static void awaitWaiting(int count) {
        long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        while (gateway.followers("wait") != count) {
            assertThat(System.nanoTime()).as("until " + count + " wait").isLessThan(end);
            Thread.onSpinWait();
        }
    }

    /** The poll outlasts the client's timeout, so only the change can end it with a response. */
    private static HttpResponse<String> after(Runnable change, String path, String... headers) {
        CompletableFuture<HttpResponse<String>> waiting = CompletableFuture
                .supplyAsync(() -> gateway.get(path + "?wait=5m", headers));
        while (gateway.followers("wait") == 0) {
            assertThat(waiting).isNotDone();
            Thread.onSpinWait();
        }
        change.run();
        return waiting.join();
    }

    private static String tag(HttpResponse<String> response) {
        return response.headers().firstValue("ETag").orElseThrow();
    }
}
