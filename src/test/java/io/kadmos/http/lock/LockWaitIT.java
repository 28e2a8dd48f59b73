package io.kadmos.http.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Node;
import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;
import io.kadmos.service.lock.LockTickets;
import io.kadmos.service.store.NodeCalls;

/** Tests waiting for a lock. The test sets the clock of the tickets, and plays the other gateway. */
@Tag("long")
final class LockWaitIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final AtomicLong MILLIS = new AtomicLong(1_000_000);
    private static final TokenFile TOKENS = TokenFile.create();
    private static RunningGateway node;

    @BeforeAll
    static void start() {
        node = RunningGateway.startWith(context -> context.registerBean("ticketsOfTest", LockTickets.class,
                () -> tickets(context.getBean(Node.class), context.getBean(NodeCalls.class)),
                bean -> bean.setPrimary(true)), "--kadmos.http.request-deadline=15s",
                "--kadmos.http.max-followers=4", "--kadmos.http.share-per-address=100%",
                "--kadmos.http.auth.mode=token", "--kadmos.http.auth.tokens-file=" + TOKENS.path());
    }

    @AfterAll
    static void stop() {
        node.close();
        TOKENS.delete();
    }

    private static LockTickets tickets(Node core, NodeCalls calls) {
        return new LockTickets(core, calls, () -> Instant.ofEpochMilli(MILLIS.get()), TIMEOUT);
    }

    private static HttpResponse<String> lock(String key, String holder, String wait, String... headers) {
        MILLIS.incrementAndGet();
        return node.send("LOCK", "/kv/" + key + "?lease&ttl=1h&wait=" + wait, holder,
                Stream.concat(Stream.of(TokenFile.ADMIN), Stream.of(headers)).toArray(String[]::new));
    }

    private static CompletableFuture<HttpResponse<String>> queue(String key, String holder, String... headers) {
        int before = node.followers("wait");
        var response = CompletableFuture.supplyAsync(() -> lock(key, holder, "5m", headers),
                Thread::startVirtualThread);
        awaitWaiters(before + 1);
        return response;
    }

    private static void awaitWaiters(int count) {
        await().atMost(TIMEOUT).until(() -> node.followers("wait") == count);
    }

    private static String header(HttpResponse<String> response, String name) {
        return response.headers().firstValue(name).orElseThrow(() -> new AssertionError(response + response.body()));
    }

    private static void release(String key, HttpResponse<String> grant) {
        assertThat(node.send("POST", "/kv/" + key + "?unlock=" + header(grant, "Kadmos-Lease"), "", TokenFile.ADMIN)
                .statusCode()).isEqualTo(200);
    }

    @Test
    void grantsInTheOrderOfTheTicketsAndLetsTheHolderPass() {
        HttpResponse<String> held = lock("order", "a", "0");
        HttpResponse<String> timedOut = lock("order", "b", "50ms");
        assertThat(timedOut).returns(423, HttpResponse::statusCode).returns("a", HttpResponse::body);
        var c = queue("order", "c", "Idempotency-Key: c");
        var d = queue("order", "d");
        var b = queue("order", "b", "Kadmos-Ticket: " + header(timedOut, "Kadmos-Ticket"));
        assertThat(header(lock("order", "a", "5m"), "Kadmos-Lease")).isEqualTo(header(held, "Kadmos-Lease"));
        release("order", held);
        assertThat(b.join().statusCode()).isEqualTo(200);
        var again = queue("order", "a");
        release("order", b.join());
        String lease = header(c.join(), "Kadmos-Lease");
        release("order", c.join());
        assertThat(d.join().statusCode()).isEqualTo(200);
        HttpResponse<String> retry = lock("order", "c", "5m", "Idempotency-Key: c");
        assertThat(List.of(header(retry, "Kadmos-Lease"), header(retry, "Idempotent-Replayed")))
                .containsExactly(lease, "true");
        List.of(d, again).forEach(each -> release("order", each.join()));
    }

    @Test
    void yieldsToAnOlderWaiterOfAnotherGatewayUntilItsEntryExpires() {
        LockTickets other = tickets(node.bean(Node.class), node.bean(NodeCalls.class));
        Key key = Key.of("shared");
        other.publish(key, other.issue());
        assertThat(lock("shared", "a", "0")).returns(423, HttpResponse::statusCode).returns("", HttpResponse::body);
        var waiting = queue("shared", "a");
        await().atMost(TIMEOUT).until(() -> other.hasOlder(key, other.issue() + 1));
        assertThat(waiting).isNotDone();
        MILLIS.addAndGet(3_000);
        release("shared", waiting.join());
        assertThat(other.hasOlder(key, other.issue())).isFalse();
        assertThat(node.get("/cluster/export", TokenFile.ADMIN).body()).doesNotContain("u0000");
    }

    @Test
    void skipsAWaiterThatHasDisconnected() throws IOException {
        HttpResponse<String> held = lock("left", "a", "0");
        CompletableFuture<HttpResponse<String>> next;
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), node.port("local.server.port"))) {
            client.getOutputStream().write(("LOCK /kv/left?ttl=1h&wait=5m HTTP/1.1\r\nHost: localhost\r\n"
                    + TokenFile.ADMIN + "\r\nContent-Length: 1\r\n\r\nb").getBytes(StandardCharsets.US_ASCII));
            awaitWaiters(1);
            next = queue("left", "c");
        }
        release("left", held);
        release("left", next.join());
    }

    @Test
    void grantsALockThatExpiresToAPost() {
        assertThat(node.send("LOCK", "/kv/expiry?ttl=500ms", "a", TokenFile.ADMIN).statusCode()).isEqualTo(200);
        String path = "/kv/expiry?lock=true&lease=true&ttl=1h&wait=5m";
        assertThat(node.send("POST", path, "b", TokenFile.READER).statusCode()).isEqualTo(403);
        release("expiry", node.send("POST", path, "b", TokenFile.ADMIN));
    }

    @Test
    void doesNotWaitForAKeyThatAPolicyKeepsFromBeingALock() {
        node.put("/kv/once/a", "value", TokenFile.ADMIN);
        assertThat(node.put("/cluster/policies", "policies: [{prefix: once/, write-once: true}]", TokenFile.ADMIN)
                .statusCode()).isEqualTo(200);
        assertThat(lock("once/a", "a", "5m").statusCode()).isEqualTo(409);
    }

    @Test
    void grantsAFreeLockWhileTheQuotaOfWaitersIsFull() {
        HttpResponse<String> held = lock("busy", "a", "0");
        var waiters = Stream.of("b", "c", "d", "e").map(holder -> queue("busy", holder)).toList();
        assertThat(lock("busy", "f", "5m").statusCode()).isEqualTo(503);
        release("free", lock("free", "f", "5m"));
        release("busy", held);
        waiters.forEach(each -> release("busy", each.join()));
    }

    @ParameterizedTest
    @CsvSource({"lock&wait=1s, 1, 1, 400, ttl", "lock&ttl=1h&wait=6m, 1, 1, 400, at most 5m",
            "lock&ttl=1h&wait=1s, soon, 1, 400, Kadmos-Ticket", "lock&ttl=1h&wait=1s, 1, 16385, 413, 16384",
            "lock=false, 1, 1, 400, lock", "lock&leese, 1, 1, 400, lease"})
    void namesTheCauseOfAnInvalidRequest(String query, String ticket, int bytes, int status, String cause) {
        HttpResponse<String> response = node.send("POST", "/kv/invalid?" + query, "x".repeat(bytes), TokenFile.ADMIN,
                "Kadmos-Ticket: " + ticket);
        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.body()).contains(cause);
        assertThat(node.get("/kv/invalid", TokenFile.ADMIN).statusCode()).isEqualTo(404);
    }
}
