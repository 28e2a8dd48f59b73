package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

import io.kadmos.client.Operation;
import io.kadmos.testing.FaultyProxy;

/** The {@link ClientScenarios} about mirrors and snapshots that must stay whole and current. */
abstract class ClientPrefixScenarios extends ClientFailoverScenarios {

    private static final int MISSED = 200;
    private static final int EVENTS_PER_STREAM = 40;
    private static final int MAX_STREAMS = 2 * MISSED / EVENTS_PER_STREAM + 5;
    /** Too large for an event or a snapshot, so a client needs a request for it. */
    private static final String LARGE = "x".repeat(70_000);

    @Test
    void aMirrorOutlastsTheErrorsOfAProxyOnceItHasReachedANode() {
        inEachLanguage(it -> {
            FaultyProxy proxy = it.proxy(0, exchange -> exchange.respond(404, "text/plain", "page not found"));
            ClientDriver client = it.connect(proxy.url());
            assertThat(client.run("mirror", it.key(""))).startsWith("error 404 ");
            direct.put(it.key("k"), "old");
            proxy.use(FaultyProxy.Exchange::forward);
            assertThat(client.run("mirror", it.key(""))).isEqualTo("1");

            AtomicInteger streams = new AtomicInteger();
            AtomicInteger reads = new AtomicInteger();
            proxy.use(exchange -> failTwice(exchange, exchange.is("follow") ? streams : reads));
            proxy.disconnect();
            direct.put(it.key("k"), LARGE);
            assertThat(client.run("await", it.key("k"), LARGE)).hasSameSizeAs(LARGE);
            assertThat(clients.errors()).doesNotContain("omits the value of " + it.key("k"));
            reads.set(0);
            assertThat(client.run("get", it.key("k"))).startsWith("error 404 ");
            assertThat(client.run("get", it.key("k"))).startsWith("error 500 ");
        });
    }

    @Test
    void aMirrorLoadsAndCatchesUpAlthoughAProxyCutsEachStream() {
        inEachLanguage(it -> {
            List<String> keys = IntStream.range(0, MISSED).mapToObj(i -> it.key("" + i)).toList();
            applyAll(keys.stream().map(key -> Operation.put(key, "v")));
            AtomicInteger streams = new AtomicInteger();
            FaultyProxy.Script cutting = exchange -> {
                if (streams.incrementAndGet() > MAX_STREAMS) {
                    exchange.respond(403, "text/plain", "");
                } else {
                    exchange.forwardEvents(EVENTS_PER_STREAM);
                }
            };
            List<FaultyProxy> proxies = List.of(it.proxy(0, cutting), it.proxy(1, cutting));
            ClientDriver client = it.connect(proxies.getFirst().url() + "," + proxies.getLast().url());
            assertThat(client.run("mirror", it.key(""))).isEqualTo("" + MISSED);

            proxies.forEach(proxy -> proxy.use(FaultyProxy.Exchange::hangUp));
            proxies.forEach(FaultyProxy::disconnect);
            applyAll(keys.stream().map(Operation::delete));
            streams.set(0);
            proxies.forEach(proxy -> proxy.use(cutting));
            assertThat(client.run("await-empty")).isEqualTo("ok");
        });
    }

    private static void applyAll(Stream<Operation> operations) {
        assertThat(direct.batch(operations.toList())).allMatch(result -> result.failure().isEmpty());
    }

    @Test
    void snapshotsDeliverEachNewStateAndCanBeClosedWhileTheyWait() {
        underEachPolicy(PolicyKind::allowsChanges, it -> {
            ClientDriver client = it.connect();
            assertThat(client.run("snapshots", it.key(""))).isEmpty();
            client.send("next-snapshot");
            direct.transact(List.of(Operation.put(it.key("\uff5e"), "1"), Operation.put(it.key("𝄞"), "")));
            assertThat(client.result()).isEqualTo(state(it, "\uff5e=1", "𝄞="));
            direct.put(it.key("a"), "skipped");
            direct.transact(List.of(Operation.put(it.key("a"), "2"), Operation.delete(it.key("𝄞"))));
            assertThat(client.run("next-snapshot")).isEqualTo(state(it, "a=2", "\uff5e=1"));
            assertThat(client.run("close-snapshots")).isEqualTo("ok");
            assertThat(client.run("snapshot", it.key(""))).isEqualTo(state(it, "a=2", "\uff5e=1"));
        });
    }

    @Test
    void aSnapshotStartsAgainIfALargeValueHasChangedAndReadsEachVersionOnce() {
        inEachLanguage(it -> {
            direct.put(it.key("a"), "0");
            List.of("large", "leaving").forEach(name -> direct.put(it.key(name), LARGE));
            AtomicInteger reads = new AtomicInteger();
            ClientDriver client = it.connect(it.proxy(0, exchange -> {
                if (exchange.is("/large") && reads.incrementAndGet() == 1) {
                    direct.put(it.key("a"), "1");
                    direct.put(it.key("large"), LARGE + "1");
                } else if (exchange.is("/leaving")) {
                    direct.delete(it.key("leaving"));
                }
                exchange.forward();
            }).url());
            assertThat(client.run("snapshots", it.key("")).replace(LARGE, "x")).isEqualTo(state(it, "a=1", "large=x1"));
            int readsSoFar = reads.get();
            direct.put(it.key("a"), "2");
            assertThat(client.run("next-snapshot").replace(LARGE, "x")).isEqualTo(state(it, "a=2", "large=x1"));
            assertThat(reads).hasValue(readsSoFar);
        });
    }

    @Test
    void aSnapshotOmitsAHugeValueWithoutReadingIt() {
        inEachLanguage(it -> {
            String body = "{\"keys\":[{\"key\":\"k\",\"etag\":\"1\",\"contentType\":\"a/b\",\"bytes\":70000000}]}";
            FaultyProxy node = it.proxy(0,
                    exchange -> exchange.respond(exchange.is("/kv/?") ? 200 : 403, SNAPSHOT, body));
            assertThat(it.connect(node.url()).run("snapshot", "k")).isEqualTo("k=omitted");
        });
    }

    @Test
    void snapshotsEndWhenThePrefixBecomesTooLarge() {
        inEachLanguage(it -> {
            ClientDriver client = it.connect();
            assertThat(client.run("snapshots", "crowded/")).isEmpty();
            it.meet(() -> IntStream.range(0, 70).forEach(i -> direct.put("crowded/" + i, new byte[64 << 10])));
            it.meet(() -> {});
            assertThat(client.run("next-snapshot")).startsWith("error 413 /problems/");
            assertThat(client.run("snapshot", "crowded/")).startsWith("error 413 /problems/");
        });
    }

    @Test
    void snapshotsOutlastFaultyResponsesOnceTheyHaveReachedANode() {
        inEachLanguage(it -> {
            FaultyProxy proxy = it.proxy(0, exchange -> exchange.respond(404, "text/plain", "page not found"));
            ClientDriver client = it.connect(proxy.url());
            assertThat(client.run("snapshots", it.key(""))).startsWith("error 404 ");
            proxy.use(exchange -> exchange.respond(200, "text/html", "another server"));
            assertThat(client.run("snapshots", it.key(""))).startsWith("error 0 - ").contains("client port");
            proxy.use(FaultyProxy.Exchange::forward);
            assertThat(client.run("snapshots", it.key(""))).isEmpty();

            AtomicInteger polls = new AtomicInteger();
            AtomicInteger laterPolls = new AtomicInteger();
            AtomicInteger reads = new AtomicInteger();
            proxy.use(exchange -> {
                switch (exchange.is("/kv/?") ? polls.incrementAndGet() : 0) {
                    case 0 -> failTwice(exchange, reads);
                    case 1 -> exchange.replace("If-None-Match", "Dropped").forward();
                    case 2 -> exchange.respond(200, SNAPSHOT, "{\"keys\":[");
                    case 3 -> exchange.respond(401, "application/problem+json", "{}");
                    default -> failTwice(exchange, laterPolls);
                }
            });
            client.send("next-snapshot");
            await().atMost(TIMEOUT).until(() -> polls.get() > 1);
            direct.put(it.key("k"), LARGE);
            assertThat(client.result().replace(LARGE, "x")).isEqualTo(state(it, "k=x"));
            laterPolls.set(0);
            assertThat(client.run("snapshot", it.key(""))).startsWith("error 404 ");
        });
    }

    @Test
    void anOrdinaryListingIsNeverTakenForASnapshot() {
        inEachLanguage(it -> {
            direct.put(it.key("k"), "1");
            ClientDriver client = it
                    .connect(it.proxy(0, exchange -> exchange.replace("consistency=snapshot&", "").forward()).url());
            assertThat(client.run("snapshot", it.key(""))).startsWith("error ").contains("Kadmos-Consistency");
            assertThat(client.run("snapshots", it.key(""))).startsWith("error ").contains("Kadmos-Consistency");
        });
    }

    private static String state(Run it, String... entries) {
        return Stream.of(entries).map(it::key).collect(Collectors.joining(" "));
    }

    private static void failTwice(FaultyProxy.Exchange exchange, AtomicInteger requests) throws IOException {
        switch (requests.incrementAndGet()) {
            case 1 -> exchange.respond(404, "text/plain", "page not found");
            case 2 -> exchange.respond(500, "application/json", "{\"type\":\"about:blank\"}");
            default -> exchange.forward();
        }
    }
}
