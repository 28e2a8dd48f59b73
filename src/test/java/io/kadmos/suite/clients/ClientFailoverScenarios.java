package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

import io.kadmos.simulation.script.Scenario;
import io.kadmos.testing.FaultyProxy;
import io.kadmos.testing.FaultyProxy.Exchange;

/** The {@link ClientScenarios} about nodes that are silent, slow or unavailable. */
abstract class ClientFailoverScenarios extends ClientConnectionScenarios {

    /** The content type and the other headers of a snapshot. */
    static final String SNAPSHOT = "application/json\r\nKadmos-Consistency: snapshot\r\nKadmos-Version: 1";

    private static final String GRANT = CONFIRMATION + "\r\nKadmos-Fence: 1\r\nKadmos-Lease: 1";
    /** Too large for an event, so a mirror needs a request for it. */
    private static final String LARGE = "x".repeat(70_000);

    /** These scenarios mostly wait, so they all run at the same time. */
    @TestFactory
    List<DynamicTest> whileNodesFail() {
        return List.of(started("aSmallCallLeavesASilentNodeEarly", this::aSmallCallLeavesASilentNodeEarly),
                started("aLockWithAShortWaitTriesAnotherNode", this::aLockWithAShortWaitTriesAnotherNode),
                started("aSlowClusterGetsOneExtraRequest", this::aSlowClusterGetsOneExtraRequest),
                started("aSlowClusterServesAShortRetryTime", this::aSlowClusterServesAShortRetryTime),
                started("aSlowNodeGetsAFullAttemptAfterASilentOne", this::aSlowNodeGetsAFullAttemptAfterASilentOne),
                started("theRetryOfAShortAttemptPassesQueuedCalls", this::theRetryOfAShortAttemptPassesQueuedCalls),
                started("otherCallsAndAReleaseWaitForASlowNode", this::otherCallsAndAReleaseWaitForASlowNode),
                started("aMirrorLeavesASilentNodeBehindOneUrl", this::aMirrorLeavesASilentNodeBehindOneUrl),
                started("aMirrorWaitsForAnUnannouncedHeartbeat", this::aMirrorWaitsForAnUnannouncedHeartbeat),
                started("snapshotsLeaveASilentNode", this::snapshotsLeaveASilentNode),
                started("snapshotsOutlastTheRetryTime", this::snapshotsOutlastTheRetryTime),
                started("aMirrorKeepsAValueDuringAnOutage", this::aMirrorKeepsAValueDuringAnOutage),
                started("aMirrorOmitsAValueThatAloneIsUnreadable", this::aMirrorOmitsAValueThatAloneIsUnreadable));
    }

    private DynamicTest started(String name, Scenario scenario) {
        return dynamicTest(name,
                CompletableFuture.runAsync(() -> inEachLanguage(scenario), Thread::startVirtualThread)::join);
    }

    /** The first node rejects a call that is still waiting shortly before a full attempt would end. */
    private void aSmallCallLeavesASilentNodeEarly(Run it) throws Exception {
        FaultyProxy silent = it.proxy(0, exchange -> {
            Thread.sleep(Duration.ofSeconds(9));
            exchange.respond(403, "text/plain", "");
        });
        ClientDriver client = it.connect(silent.url() + "," + it.proxy(1, exchange -> {
            if (exchange.is("/txn")) {
                exchange.respond(409, "text/plain", "");
            } else {
                exchange.respond(200, CONFIRMATION, "v");
            }
        }).url());
        for (var call : Map.of("get k", "v", "put k " + "x".repeat(16 << 10), "1", "delete k", "ok", "transact a 1 b",
                "error 409").entrySet()) {
            client.run("new-client");
            assertThat(client.run(call.getKey())).startsWith(call.getValue());
        }
    }

    /** A busy machine can miss the time that is left for the second node, so a new client tries again. */
    private void aLockWithAShortWaitTriesAnotherNode(Run it) throws Exception {
        ClientDriver client = it.connect(it.proxy(0, Exchange::staySilent).url() + ","
                + it.proxy(1, exchange -> exchange.respond(200, GRANT, "")).url());
        for (String wait : List.of("0", "1")) {
            String result = "";
            for (int tries = 0; tries < 10 && !result.equals("1"); tries++) {
                client.run("new-client");
                result = client.run("lock", "k", "3600", wait);
            }
            assertThat(result).isEqualTo("1");
        }
    }

    private void aSlowClusterGetsOneExtraRequest(Run it) throws Exception {
        AtomicInteger requests = new AtomicInteger();
        ClientDriver client = it.connect(it.proxy(0, respondingAfter(5, requests)).url());
        for (String command : List.of("get k", "put k v", "add k 1", "get k")) {
            assertThat(client.run(command)).isEqualTo("1");
        }
        assertThat(requests).hasValueLessThanOrEqualTo(5);
    }

    /** The retry time suffices for one response, but not after a short attempt. */
    private void aSlowClusterServesAShortRetryTime(Run it) throws Exception {
        String url = it.proxy(0, respondingAfter(4, new AtomicInteger())).url();
        ClientDriver client = it.connect(Map.of("KADMOS_URL", url, "RETRY_FOR", "6"));
        assertThat(client.run("put", "k", "v")).isEqualTo("1");
    }

    /** The second node uses up the retry time. */
    private void aSlowNodeGetsAFullAttemptAfterASilentOne(Run it) throws Exception {
        String urls = it.proxy(0, respondingAfter(2, new AtomicInteger())).url() + ","
                + it.proxy(1, Exchange::staySilent).url();
        assertThat(it.connect(Map.of("KADMOS_URL", urls, "RETRY_FOR", "6")).run("get", "k")).isEqualTo("1");
    }

    private void theRetryOfAShortAttemptPassesQueuedCalls(Run it) throws Exception {
        Set<String> arrived = ConcurrentHashMap.newKeySet();
        CompletableFuture<Integer> beforeFirstRetry = new CompletableFuture<>();
        try (ClientDriver client = it.connect(it.proxy(0, exchange -> {
            if (!arrived.add(exchange.header("Idempotency-Key"))) {
                beforeFirstRetry.complete(arrived.size());
            }
            exchange.staySilent();
        }).url())) {
            client.run("start-puts", "k", "400");
            await().atMost(TIMEOUT).until(beforeFirstRetry::isDone);
            assertThat(beforeFirstRetry.join()).isLessThan(300);
        }
    }

    private void otherCallsAndAReleaseWaitForASlowNode(Run it) throws Exception {
        AtomicInteger requests = new AtomicInteger();
        FaultyProxy proxy = it.proxy(0, respondingAfter(0, new AtomicInteger()));
        ClientDriver client = it.connect(proxy.url());
        assertThat(client.run("lock", "k", "30")).isEqualTo("1");
        proxy.use(respondingAfter(4, new AtomicInteger()));
        assertThat(client.run("unlock")).isEqualTo("ok");
        client.run("new-client");
        proxy.use(respondingAfter(4, requests));
        assertThat(client.run("add", "k", "1")).isEqualTo("1");
        assertThat(client.run("put", "k", "x".repeat((16 << 10) + 1))).isEqualTo("1");
        assertThat(requests).hasValue(2);
    }

    private static FaultyProxy.Script respondingAfter(int seconds, AtomicInteger requests) {
        return exchange -> {
            requests.incrementAndGet();
            Thread.sleep(Duration.ofSeconds(seconds));
            exchange.respond(200, GRANT, "1");
        };
    }

    private void aMirrorLeavesASilentNodeBehindOneUrl(Run it) throws Exception {
        CountingRelay relay = closing(new CountingRelay(cluster.url(0).getPort(), 1));
        ClientDriver client = it.connect(relay.url());
        assertThat(client.run("mirror", it.key(""))).isEqualTo("0");
        assertThat(client.run("get", it.key("k"))).as("leaves an idle connection").isEqualTo("absent");
        int connections = relay.connections();
        relay.silence();
        direct.put(it.key("k"), "v");
        await().atMost(Duration.ofSeconds(45)).until(() -> relay.connections() > connections);
        assertThat(client.run("await", it.key("k"), "v")).isEqualTo("v");
    }

    /**
     * Such a node is silent for 20 seconds, and only a longer silence shows that no timer of the client ends the
     * stream. The scenarios with a slow cluster wait as long at the same time.
     */
    private void aMirrorWaitsForAnUnannouncedHeartbeat(Run it) throws Exception {
        AtomicInteger resumptions = new AtomicInteger();
        ClientDriver client = it.connect(it.proxy(0, exchange -> {
            resumptions.addAndGet(exchange.header("Last-Event-ID").isEmpty() ? 0 : 1);
            exchange.stream("Kadmos-Initial: true\r\n", "id: 1\nevent: synced\ndata: {}\n\n");
        }).url());
        assertThat(client.run("mirror", "k")).isEqualTo("0");
        Thread.sleep(Duration.ofSeconds(22));
        assertThat(resumptions).hasValue(0);
    }

    private void snapshotsLeaveASilentNode(Run it) throws Exception {
        FaultyProxy first = it.proxy(0, exchange -> exchange.respond(200, SNAPSHOT, "{\"keys\":[]}"));
        ClientDriver client = it.connect(first.url() + "," + cluster.url(1));
        assertThat(client.run("snapshots", it.key(""))).isEmpty();
        first.use(Exchange::staySilent);
        direct.put(it.key("k"), "v");
        assertThat(client.run("next-snapshot")).isEqualTo(it.key("k=v"));
    }

    /** A busy machine can miss the short retry time of the first snapshot, so the client tries again. */
    private void snapshotsOutlastTheRetryTime(Run it) throws Exception {
        FaultyProxy proxy = it.proxy(0, exchange -> exchange.respond(200, SNAPSHOT, "{\"keys\":[]}"));
        ClientDriver client = it.connect(Map.of("KADMOS_URL", proxy.url(), "RETRY_FOR", "1"));
        await().atMost(TIMEOUT).until(() -> client.run("snapshots", it.key("")).isEmpty());
        proxy.use(exchange -> exchange.respond(503, "text/plain\r\nRetry-After: 1", ""));
        client.send("next-snapshot");
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).until(() -> clients.errors().lines()
                .anyMatch(line -> line.contains("is out of date") && line.contains(proxy.url() + ":")));
        direct.put(it.key("k"), "v");
        proxy.use(Exchange::forward);
        assertThat(client.result()).isEqualTo(it.key("k=v"));
    }

    /** Java retries the read for its retry time, while the other clients continue with the next key. */
    private void aMirrorKeepsAValueDuringAnOutage(Run it) throws Exception {
        AtomicInteger reads = new AtomicInteger();
        FaultyProxy proxy = it.proxy(0, exchange -> {
            if (exchange.is("/large")) {
                reads.incrementAndGet();
                exchange.respond(503, "text/plain", "");
            } else {
                exchange.forward();
            }
        });
        direct.put(it.key("large"), "old");
        ClientDriver client = it.connect(proxy.url());
        assertThat(client.run("mirror", it.key(""))).isEqualTo("1");
        direct.put(it.key("large"), LARGE);
        await().atMost(TIMEOUT).until(() -> reads.get() > 0);
        ClientDriver loading = it.connect(proxy.url());
        loading.send("mirror", it.key("large"));
        if (!it.isJava()) {
            direct.put(it.key("other"), "v");
            assertThat(client.run("await", it.key("other"), "v")).isEqualTo("v");
        }
        Thread.sleep(Duration.ofSeconds(6));
        assertThat(client.run("peek", it.key("large"))).isEqualTo("old");
        proxy.use(Exchange::forward);
        assertThat(client.run("await", it.key("large"), LARGE).length()).isEqualTo(LARGE.length());
        assertThat(loading.result()).isEqualTo("1");
        assertThat(loading.run("peek", it.key("large")).length()).isEqualTo(LARGE.length());
    }

    private void aMirrorOmitsAValueThatAloneIsUnreadable(Run it) throws Exception {
        FaultyProxy proxy = it.proxy(0, exchange -> {
            if (exchange.is("GET") && exchange.is("/large") && exchange.header("If-None-Match").isEmpty()) {
                exchange.respond(503, "text/plain", "");
            } else {
                exchange.forward();
            }
        });
        ClientDriver client = it.connect(Map.of("KADMOS_URL", proxy.url(), "RETRY_FOR", it.isJava() ? "15" : "300"));
        assertThat(client.run("mirror", it.key(""))).isEqualTo("0");
        direct.put(it.key("large"), LARGE);
        assertThat(client.run("await", it.key("large"), "omitted")).isEqualTo("omitted");
    }

    @Test
    void a429ClosesNoConnectionAndA503OnlyItsOwn() {
        inEachLanguage(it -> {
            BalancedCounter nodes = closing(new BalancedCounter());
            ClientDriver client = it.connect(nodes.url());
            Set<Integer> healthy = new HashSet<>(nodes.occupy(client, 8));
            AtomicInteger attempts = new AtomicInteger();
            nodes.use(_ -> attempts.incrementAndGet() <= 2 ? 429 : 200);
            assertThat(client.run("add", "n", "1")).isEqualTo("1");
            assertThat(nodes.occupy(client, 8)).isEqualTo(healthy);

            AtomicInteger failed = new AtomicInteger();
            nodes.use(port -> failed.compareAndSet(0, port) ? 503 : 403);
            assertThat(client.run("add", "n", "1")).as("the body of the 503 is read").startsWith("error 403 - false");
            healthy.remove(failed.get());
            Set<Integer> open = nodes.occupy(client, 8);
            assertThat(open).containsAll(healthy).doesNotContain(failed.get());

            attempts.set(0);
            nodes.use(port -> open.contains(port) && attempts.incrementAndGet() > 0 ? 503 : 200);
            assertThat(client.run("add", "n", "1")).isEqualTo("1");
            assertThat(attempts).as("failures while all idle connections lead to one node").hasValueBetween(1, 2);
        });
    }

    @Test
    void a503ClosesNoConnectionIfAnotherUrlServesTheCall() {
        inEachLanguage(it -> {
            BalancedCounter first = closing(new BalancedCounter());
            BalancedCounter second = closing(new BalancedCounter());
            ClientDriver client = it.connect(first.url() + "," + second.url());
            Set<Integer> open = first.occupy(client, 4);
            first.use(_ -> 503);
            assertThat(client.run("add", "n", "1")).isEqualTo("1");
            second.use(_ -> 503);
            assertThat(first.occupy(client, 4)).isEqualTo(open);
        });
    }
}
