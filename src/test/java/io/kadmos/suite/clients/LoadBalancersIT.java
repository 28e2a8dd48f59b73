package io.kadmos.suite.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import io.kadmos.http.RunningGateway;
import io.kadmos.testing.FaultyProxy;
import io.kadmos.testing.FreePorts;
import io.kadmos.testing.Tool;

/** The documented proxies without TLS. Their upstreams are different ways to one node. */
@Tag("long")
final class LoadBalancersIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration IMPATIENCE = Duration.ofSeconds(4);

    @AutoClose
    private static RunningGateway node;
    private static int nodePort;

    @TempDir
    private Path directory;
    @AutoClose
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    enum Kind {
        HAPROXY, HAPROXY_BY_KEY, NGINX, TRAEFIK, CADDY, APACHE
    }

    @BeforeAll
    static void startNode() {
        node = RunningGateway.start("--server.address=127.0.0.1");
        nodePort = node.port("local.server.port");
    }

    @ParameterizedTest
    @EnumSource
    void aWriteReachesAnotherNodeUnchangedWhenItsNodeIsDown(Kind kind) throws Exception {
        String value = "larger than a proxy's buffer ".repeat(2_000);
        try (ProxyKind.Running balancer = start(kind, FreePorts.draw(), nodePort, nodePort)) {
            for (int i = 0; i < 12; i++) {
                String path = "/kv/" + kind + "//100%25/" + i;
                assertThat(put(balancer.url() + path, value)).isEqualTo(201);
                assertThat(node.get(path).body()).isEqualTo(value);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aWriteIsNotRepeatedWhenItsResponseIsLost(Kind kind) throws Exception {
        AtomicInteger deliveries = new AtomicInteger();
        try (FaultyProxy dying = new FaultyProxy(nodePort)) {
            dying.use(exchange -> {
                deliveries.incrementAndGet();
                exchange.deliver();
            });
            int port = URI.create(dying.url()).getPort();
            try (ProxyKind.Running balancer = start(kind, port, port, port)) {
                deliveries.set(0); // the start of Traefik sends a request
                assertThat(put(balancer.url() + "/kv/once", "value")).isEqualTo(502);
                assertThat(deliveries).hasValue(1);
            }
        }
    }

    /** Apache keeps its connection to the node open, as the manual says. */
    @ParameterizedTest
    @EnumSource(names = "APACHE", mode = EnumSource.Mode.EXCLUDE)
    void aWaiterThatHasLeftDoesNotGetTheLock(Kind kind) throws Exception {
        String path = "/kv/locks/" + kind;
        assertThat(node.send("LOCK", path, "holder").statusCode()).isEqualTo(200);
        int others = node.followers("wait");
        try (ProxyKind.Running balancer = start(kind, nodePort)) {
            URI url = URI.create(balancer.url() + path);
            try (Socket waiter = new Socket(url.getHost(), url.getPort())) {
                waiter.getOutputStream().write(("LOCK " + url.getPath() + "?ttl=1h&wait=5m HTTP/1.1\r\n"
                        + "Host: localhost\r\nContent-Length: 6\r\n\r\nwaiter").getBytes(UTF_8));
                await("the waiter arrives").atMost(TIMEOUT).until(() -> node.followers("wait") > others);
            }
            await("the waiter leaves").atMost(TIMEOUT).until(() -> node.followers("wait") <= others);
            assertThat(node.send("UNLOCK", path, "holder").statusCode()).isBetween(200, 204);
            assertThat(node.send("LOCK", path + "?ttl=1h&wait=10s", "next").statusCode()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @EnumSource
    void anOrdinaryRequestFailsSoonWhenItsNodeIsFrozen(ProxyKind kind) throws Exception {
        try (FaultyProxy frozen = new FaultyProxy(nodePort);
                ProxyKind.Running balancer = startImpatient(kind, frozen)) {
            AtomicInteger writes = new AtomicInteger();
            frozen.use(exchange -> {
                writes.addAndGet(exchange.is("GET ") ? 0 : 1);
                exchange.staySilent();
            });

            assertThat(statuses(balancer, "GET /kv/a", "GET /kv/?prefix=cluster/", "POST /kv/state?ID=1", "LOCK /kv/a",
                    "DELETE /kv/a", "PUT /dav/a", "POST /txn"))
                    .allSatisfy((_, status) -> assertThat(status).isIn(502, 504));
            assertThat(writes).as("no write is repeated").hasValueLessThanOrEqualTo(5);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRequestThatMayWaitOutlastsTheLimitOfAnOrdinaryOne(ProxyKind kind) throws Exception {
        try (FaultyProxy slow = new FaultyProxy(nodePort); ProxyKind.Running balancer = startImpatient(kind, slow)) {
            slow.use(exchange -> {
                Thread.sleep(IMPATIENCE.multipliedBy(2));
                exchange.respond(200, "text/plain", "late");
            });

            assertThat(statuses(balancer, "GET /kv/a?wait=5m", "LOCK /kv/a?ttl=15s&wait=30s", "GET /cluster/export",
                    "POST /cluster/import", "COPY /kv/a", "MOVE /dav/a/", "DELETE /dav/a/"))
                    .allSatisfy((_, status) -> assertThat(status).isEqualTo(200));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSilentStreamAndASlowUploadOutlastThatLimit(ProxyKind kind) throws Exception {
        String path = "/kv/slow/" + kind;
        Path file = Files.write(directory.resolve("value"), new byte[2_000_000]);
        String rate = Long.toString(Files.size(file) / IMPATIENCE.multipliedBy(2).toSeconds());
        try (FaultyProxy upstream = new FaultyProxy(nodePort);
                ProxyKind.Running balancer = startImpatient(kind, upstream);
                Stream<String> events = http.send(HttpRequest.newBuilder(URI.create(balancer.url() + path + "?follow"))
                        .timeout(TIMEOUT).build(), BodyHandlers.ofLines()).body()) {
            upstream.use(exchange -> exchange.respond(200, "text/plain", exchange.body().length() + " bytes"));

            assertThat(Tool.named("curl").run("-fsS", "--noproxy", "*", "--limit-rate", rate, "-T", file.toString(),
                    balancer.url() + path).succeeded()).isEqualTo("2000000 bytes");
            node.put(path, "value");

            assertThat(events.anyMatch("event: put"::equals)).as("the stream reports the value").isTrue();
        }
    }

    @Test
    void routingByKeyPinsOnlyThePutsOfOneKey() throws Exception {
        Set<String> used = ConcurrentHashMap.newKeySet();
        try (FaultyProxy first = new FaultyProxy(nodePort);
                FaultyProxy second = new FaultyProxy(nodePort);
                ProxyKind.Running balancer = start(Kind.HAPROXY_BY_KEY, URI.create(first.url()).getPort(),
                        URI.create(second.url()).getPort())) {
            List.of(first, second).forEach(upstream -> upstream.use(exchange -> {
                used.add(upstream.url());
                exchange.respond(200, "text/plain", "ok");
            }));
            for (var each : Map.of("PUT /kv/a?ttl=", 1, "PUT /kv/a", 2, "POST /kv/a?renew=", 2).entrySet()) {
                String[] request = each.getKey().split(" ", 2);
                used.clear();
                for (int i = 0; i < 40; i++) {
                    http.send(HttpRequest.newBuilder(URI.create(balancer.url() + request[1] + i)).timeout(TIMEOUT)
                            .method(request[0], BodyPublishers.ofString("x")).build(), BodyHandlers.discarding());
                }
                assertThat(used).as(each.getKey()).hasSize(each.getValue());
            }
        }
    }

    private ProxyKind.Running start(Kind kind, int... ports) throws IOException {
        List<String> addresses = IntStream.of(ports).mapToObj(port -> "127.0.0.1:" + port).toList();
        int managementPort = node.port("local.management.port");
        return kind == Kind.HAPROXY_BY_KEY
                ? ProxyKind.HAPROXY.start(directory, addresses, managementPort, ProxyConfiguration.routingByKey())
                : ProxyKind.valueOf(kind.name()).start(directory, addresses, managementPort, same -> same);
    }

    private ProxyKind.Running startImpatient(ProxyKind kind, FaultyProxy upstream) throws IOException {
        return kind.start(directory, List.of(URI.create(upstream.url()).getAuthority()),
                node.port("local.management.port"), LoadBalancersIT::impatient);
    }

    /** Shortens the limit of an ordinary request, so that the tests need not wait for it. */
    private static String impatient(String configuration) {
        return configuration.replaceAll("\\b20s\\b", IMPATIENCE.toSeconds() + "s");
    }

    /** Sends requests at the same time, each given by its method and its path. */
    private Map<String, Integer> statuses(ProxyKind.Running balancer, String... requests) {
        Map<String, CompletableFuture<HttpResponse<Void>>> responses = new HashMap<>();
        for (String request : requests) {
            String[] words = request.split(" ", 2);
            responses.put(request, http.sendAsync(HttpRequest.newBuilder(URI.create(balancer.url() + words[1]))
                    .timeout(TIMEOUT).method(words[0], BodyPublishers.noBody()).build(), BodyHandlers.discarding()));
        }
        return responses.entrySet().stream()
                .collect(toMap(Map.Entry::getKey, each -> each.getValue().join().statusCode()));
    }

    private int put(String url, String value) throws IOException, InterruptedException {
        return http.send(HttpRequest.newBuilder(URI.create(url)).timeout(TIMEOUT).PUT(BodyPublishers.ofString(value))
                .build(), BodyHandlers.discarding()).statusCode();
    }
}
