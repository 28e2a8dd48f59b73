package io.kadmos.http.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;
import io.kadmos.service.limits.Cost;
import io.kadmos.service.limits.WorkWindow;
import io.kadmos.service.limits.WorkWindow.Priority;
import io.kadmos.service.limits.WorkWindow.Ticket;

/** Which requests wait for capacity. The tests fill the window of the token "admin" with a ticket of their own. */
@Tag("long")
final class WorkQueueIT {

    private static final String LINES = "Content-Type: application/x-ndjson";
    static final Cost EVERYTHING = new Cost(Cost.Kind.PAGE, 1L << 40, 1, false);

    private static TokenFile tokens;
    private static RunningGateway node;
    private static WorkWindow window;

    private final List<Ticket> held = new ArrayList<>();

    record Request(String method, String target, String body, List<String> headers) {

        Request(String method, String target, String body, String... headers) {
            this(method, target, body, List.of(headers));
        }

        HttpResponse<String> send(RunningGateway to) {
            return send(to, TokenFile.ADMIN);
        }

        HttpResponse<String> send(RunningGateway to, String token) {
            return to.send(method, target, body,
                    Stream.concat(Stream.of(token), headers.stream()).toArray(String[]::new));
        }

        @Override
        public String toString() {
            return method + " " + target + " with " + body.length() + " bytes " + headers;
        }
    }

    @BeforeAll
    static void start() {
        tokens = TokenFile.create();
        node = RunningGateway.start("--kadmos.http.auth.mode=token", "--kadmos.http.auth.tokens-file=" + tokens.path(),
                "--server.tomcat.connection-timeout=5m");
        window = node.bean(WorkWindow.class);
        batch("many/", 1_000, 4_000).send(node);
        batch("many/more/", 100, 0).send(node);
    }

    @AfterAll
    static void stop() {
        node.close();
        tokens.delete();
    }

    @AfterEach
    void everyTicketIsReturned() {
        release();
        await(() -> window.busiestClient().isEmpty());
    }

    static Stream<Request> expensive() {
        return Stream.of(new Request("GET", "/kv/?prefix=many/&limit=101", ""),
                new Request("GET", "/kv/?prefix=many/", "", "Accept: application/x-ndjson"),
                new Request("GET", "/kv/?prefix=readers/&consistency=snapshot", ""),
                new Request("PROPFIND", "/dav/many/", "", "Depth: 1"), transaction("t/", 9), batch("b/", 100, 100),
                new Request("POST", "/txn", transaction("t/", 1).body() + " ".repeat(32 << 10)),
                new Request("PUT", "/kv/large", "x".repeat((16 << 10) + 1)),
                new Request("COPY", "/dav/many/more/", "", "Destination: /dav/copy/"),
                new Request("GET", "/cluster/export?prefix=readers/", ""),
                new Request("POST", "/cluster/import", """
                        {"kadmos":1,"cluster":"c","clusterId":"","startedAt":"2026-01-01T00:00:00Z"}
                        {"key":"k","contentType":"text/plain","value":"Mg=="}
                        {"keys":1}""", LINES));
    }

    @ParameterizedTest
    @MethodSource("expensive")
    void anExpensiveRequestWaitsAndThenSucceeds(Request request) {
        fillWindow();
        CompletableFuture<HttpResponse<String>> response = inBackground(() -> request.send(node));
        await(() -> window.waiting() == 1);

        release();

        assertThat(response.join().statusCode()).as(response.join().body()).isBetween(200, 207);
    }

    @Test
    void smallRequestsRenewalsAndHealthChecksNeverWait() {
        fillWindow();
        String lease = new Request("LOCK", "/kv/lock?lease&ttl=1m", "a").send(node).headers().firstValue("Kadmos-Lease")
                .orElseThrow();

        assertThat(List.of(new Request("PUT", "/kv/small", "x".repeat(16 << 10)), new Request("GET", "/kv/small", ""),
                new Request("POST", "/kv/lock?ttl=1m&renew=" + lease, ""), new Request("GET", "/kv/?values", ""),
                transaction("s/", 8), batch("s/", 8, 100), new Request("DELETE", "/kv/small", ""),
                new Request("GET", "/cluster", "")))
                .allSatisfy(request -> assertThat(request.send(node).statusCode()).isBetween(200, 204));
        assertThat(node.management("/actuator/health/readiness").statusCode()).isEqualTo(200);
    }

    @Test
    void thePageOfAnotherTokenPassesTheWaitingOnesAndCostsOnlyItsKeys() {
        fillWindow();
        CompletableFuture<?> waiting = inBackground(() -> transaction("t/", 9).send(node));
        await(() -> window.waiting() == 1);

        assertThat(node.get("/kv/?prefix=readers/&limit=1000", TokenFile.READER).statusCode()).isEqualTo(200);

        assertThat(waiting).isNotDone();
        assertThat(workOf("reader")).isBetween(1.0, 10.0);
        release();
        waiting.join();
    }

    @Test
    void aRequestWhoseClientHasDisconnectedDoesNotStart() throws IOException {
        fillWindow();
        try (var _ = open(transaction("abandoned/", 9))) {
            await(() -> window.waiting() == 1);
        }
        await(() -> window.waiting() == 0);

        release();

        assertThat(node.get("/kv/abandoned/0", TokenFile.ADMIN).statusCode()).isEqualTo(404);
    }

    @Test
    void clientsThatNeitherReadNorSendHoldNoCapacity() throws IOException {
        try (Socket page = open(new Request("GET", "/kv/?prefix=many/&limit=1000&values", ""));
                Socket batch = open(new Request("POST", "/kv/", "", LINES, "Transfer-Encoding: chunked"))) {
            assertThat(page.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
            String line = "{\"get\":\"k\"}\n";
            batch.getOutputStream().write(("c\r\n" + line + "\r\n").getBytes(StandardCharsets.US_ASCII));
            assertThat(batch.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");

            await(() -> window.busiestClient().isEmpty());
        }
    }

    @Test
    void aWaitingLongPollHoldsNoCapacity() {
        CompletableFuture<HttpResponse<String>> poll = inBackground(() -> new Request("GET",
                "/kv/?prefix=poll/&consistency=snapshot&wait=50s", "", "If-None-Match: " + emptyTag()).send(node));
        await(() -> node.followers("wait") == 1 && window.busiestClient().isEmpty());

        node.put("/kv/poll/a", "", TokenFile.ADMIN);

        assertThat(poll.join().statusCode()).isEqualTo(200);
    }

    @Test
    void theFirstLoadOfAMirrorWaitsAfterItsResponseHasBegun() {
        fillWindow();
        try (Stream<String> events = node.lines("/kv/?prefix=many/more/&follow&initial", TokenFile.ADMIN).body()) {
            await(() -> window.waiting() == 1);
            release();

            assertThat(events.takeWhile(line -> !line.equals("event: synced")).filter("event: put"::equals))
                    .hasSize(100);
        }
    }

    @Test
    void aWaitingMirrorSendsHeartbeatsAndLeavesTheQueueWithItsClient() {
        fillWindow();
        try (Stream<String> events = node.lines("/kv/?prefix=many/&follow&initial", TokenFile.ADMIN).body()) {
            assertThat(events.filter(line -> line.startsWith("id:")).limit(2)).hasSize(2);
            assertThat(window.waiting()).isOne();
        }

        await(() -> window.waiting() == 0 && node.followers("stream") == 0);
    }

    @Test
    void aWaitingWriteDoesNotBypassAPolicyThatWasAppliedMeanwhile() {
        fillWindow();
        CompletableFuture<HttpResponse<String>> batch = inBackground(() -> batch("once/", 9, 1).send(node));
        await(() -> window.waiting() == 1);
        applyPolicies("{prefix: once/, write-once: true}");
        assertThat(node.put("/kv/once/8", "first", TokenFile.ADMIN).statusCode()).isEqualTo(201);

        release();

        assertThat(batch.join().body().lines().toList().getLast()).contains("\"status\":503", "policy");
        assertThat(node.get("/kv/once/8", TokenFile.ADMIN).body()).isEqualTo("first");
    }

    /** The values exceed what the replicas send with a listing, so the page must read some of them. */
    @Test
    void aPageThatIsInMemoryReadsItsValuesBeforeEarlierWorkStarts() {
        fillWindow();
        CompletableFuture<HttpResponse<String>> page = inBackground(
                () -> node.get("/kv/?prefix=many/&limit=1000&values", TokenFile.ADMIN));
        await(() -> window.waiting() == 1);
        Ticket second = window.request("admin", EVERYTHING, Priority.NORMAL);
        Ticket third = window.request("admin", EVERYTHING, Priority.NORMAL);
        held.addAll(List.of(second, third));
        held.getFirst().cancel();
        await(() -> window.waiting() > 2);
        double workBefore = workOf("admin");

        second.cancel();

        await(() -> workOf("admin") > workBefore);
        release();
        assertThat(page.join().statusCode()).isEqualTo(200);
    }

    private static double workOf(String client) {
        return node.bean(MeterRegistry.class).get("kadmos.client.work").tag("client", client).counter().count();
    }

    @Test
    void aWaitingWriteHoldsNoPartOfAQuota() {
        applyPolicies("{prefix: quota/, quota: 100KB}");
        await(() -> node.put("/kv/quota/probe", "x".repeat(200_000), TokenFile.ADMIN).statusCode() == 507
                || node.send("DELETE", "/kv/quota/probe", "", TokenFile.ADMIN).statusCode() != 204);
        fillWindow();
        CompletableFuture<?> large = inBackground(
                () -> node.put("/kv/quota/large", "x".repeat(95_000), TokenFile.ADMIN));
        await(() -> window.waiting() == 1);

        assertThat(node.put("/kv/quota/small", "x".repeat(10_000), TokenFile.ADMIN).statusCode()).isEqualTo(201);
        release();
        large.join();
    }

    @Test
    void theLinesOfAShortBatchDoNotPassEarlierWorkOfTheirClient() {
        fillWindow();
        held.add(window.request("admin", EVERYTHING, Priority.NORMAL));
        CompletableFuture<?> batch = inBackground(() -> batch("short/", 9, 0).send(node));
        await(() -> window.waiting() == 2);

        held.getFirst().cancel();

        assertThat(held.getLast().admitted()).isCompleted();
        assertThat(window.waiting()).isOne();
        release();
        batch.join();
    }

    @Test
    void anExportThatHasItsSnapshotWaitsWithoutHoldingWriters() {
        fillWindow();
        CompletableFuture<HttpResponse<String>> export = inBackground(
                () -> node.get("/cluster/export?prefix=exported/&reportConsistency", TokenFile.ADMIN));
        await(() -> window.waiting() == 1);
        held.add(window.request("admin", EVERYTHING, Priority.NORMAL));
        held.getFirst().cancel();
        await(() -> window.waiting() > 1); // its pages

        assertThat(node.put("/kv/exported/later", "", TokenFile.ADMIN).statusCode()).isEqualTo(201);
        release();

        assertThat(export.join().body()).contains("\"consistent\":true").doesNotContain("exported/later");
    }

    /** Each value exceeds the smallest window, and its write is a part of a folder request that has listed it. */
    @Test
    void nestedWorkCompletesInTheSmallestWindow() {
        batch("nested/", 8, 300_000).send(node);

        assertThat(new Request("MOVE", "/dav/nested/", "", "Destination: /dav/moved/").send(node).statusCode())
                .isEqualTo(201);
    }

    @Test
    void theWaitIsLimitedUnlessTheResponseHasBegun() {
        try (RunningGateway hasty = RunningGateway.start("--kadmos.http.request-deadline=1s")) {
            Ticket full = hasty.bean(WorkWindow.class).request("127.0.0.1", EVERYTHING, Priority.NORMAL);
            CompletableFuture<HttpResponse<String>> begun = inBackground(
                    () -> hasty.send("POST", "/kv/", "{\"get\":\"k\"}\n".repeat(9), LINES));
            await(() -> hasty.bean(WorkWindow.class).waiting() == 1);

            List<CompletableFuture<HttpResponse<String>>> refused = expensive()
                    .filter(request -> !request.method().equals("COPY"))
                    .map(request -> inBackground(() -> request.send(hasty))).toList();

            assertThat(refused).extracting(CompletableFuture::join).allSatisfy(response -> {
                assertThat(response.statusCode()).as(response.toString()).isEqualTo(503);
                assertThat(response.headers().firstValue("Retry-After")).contains("1");
                assertThat(response.body()).contains("earlier expensive requests", "/problems/not-applied")
                        .doesNotContain("\"retryable\":false");
            });
            assertThat(begun).isNotDone();
            full.cancel();
            assertThat(begun.join().body().lines()).hasSize(9).noneMatch(line -> line.contains("expensive"));
        }
    }

    private static void applyPolicies(String policy) {
        assertThat(node.put("/cluster/policies?prune", "policies: [" + policy + "]", TokenFile.ADMIN).statusCode())
                .isEqualTo(200);
    }

    private void fillWindow() {
        held.add(window.request("admin", EVERYTHING, Priority.NORMAL));
        held.getLast().admitted().join();
    }

    private void release() {
        held.forEach(Ticket::cancel);
    }

    private static String emptyTag() {
        return new Request("GET", "/kv/?prefix=poll/&consistency=snapshot", "").send(node).headers().firstValue("ETag")
                .orElseThrow();
    }

    /** Sends a request on a connection that receives almost nothing until it is read. */
    private static Socket open(Request request) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(1);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.port("local.server.port")));
        String length = request.body().isEmpty() ? "" : "Content-Length: " + request.body().length() + "\r\n";
        socket.getOutputStream().write((request.method() + " " + request.target() + " HTTP/1.1\r\nHost: localhost\r\n"
                + TokenFile.ADMIN + "\r\n"
                + request.headers().stream().map(each -> each + "\r\n").collect(Collectors.joining())
                + length + "\r\n" + request.body()).getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    static Request transaction(String prefix, int keys) {
        return new Request("POST", "/txn", puts(prefix, keys, 0).collect(Collectors.joining(",", "{\"then\":[", "]}")));
    }

    private static Request batch(String prefix, int keys, int bytes) {
        return new Request("POST", "/kv/", puts(prefix, keys, bytes).collect(Collectors.joining("\n")), LINES);
    }

    private static Stream<String> puts(String prefix, int keys, int bytes) {
        return IntStream.range(0, keys)
                .mapToObj(i -> "{\"put\":\"" + prefix + i + "\",\"text\":\"" + "x".repeat(bytes) + "\"}");
    }

    static <T> CompletableFuture<T> inBackground(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, Thread::startVirtualThread);
    }

    static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(condition);
    }
}
