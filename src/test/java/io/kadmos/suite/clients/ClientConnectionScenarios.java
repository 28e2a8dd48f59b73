package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Test;

import io.kadmos.cli.Invocation;
import io.kadmos.http.TestAuthority;
import io.kadmos.testing.FaultyProxy;
import io.kadmos.testing.Tool;

/** The {@link ClientScenarios} about connections and proxies, and about credentials that change. */
abstract class ClientConnectionScenarios extends ClientLockScenarios {

    static final String ETAG = "[0-9a-f]{32}";
    static final String CONFIRMATION = "text/plain\r\nKadmos-Version: 1\r\nKadmos-Replicas: 3";

    private static final int MAX_REQUESTS = 64;

    @Test
    void callsShareAConnection() {
        inEachLanguage(it -> {
            CountingRelay relay = closing(new CountingRelay(cluster.url(0).getPort(), 1));
            ClientDriver client = it.connect(relay.url());
            for (int i = 1; i <= 20; i++) {
                assertThat(client.run("put", it.key("k"), "v")).matches(ETAG);
            }
            assertThat(relay.connections()).as("a slow node may cause some more").isBetween(1, 10);
        });
    }

    @Test
    void aLockSurvivesWhenAllIdleConnectionsGoSilent() {
        inEachLanguage(it -> {
            CountingRelay relay = closing(new CountingRelay(cluster.url(0).getPort(), 8));
            ClientDriver client = it.connect(relay.url());
            client.run("start-puts", it.key("k"), "8");
            assertThat(client.run("join")).isEqualTo("8");
            assertThat(client.run("lock", it.key("lock"), "24")).matches(FENCE);
            relay.silence();
            assertRenewed(client, it.key("lock"));
            assertThat(client.run("unlock")).isEqualTo("ok");
        });
    }

    @Test
    void aLockSurvivesWhenEachRenewalTakesOverATenthOfItsTtl() {
        inEachLanguage(it -> {
            ClientDriver client = it.connect(
                    it.proxy(0, exchange -> exchange.forwardLate(Duration.ofSeconds(exchange.is("renew=") ? 4 : 0)))
                            .url());
            assertThat(client.run("lock", it.key("lock"), "30")).matches(FENCE);
            Thread.sleep(Duration.ofSeconds(21)); // the lock is lost by now unless a renewal was confirmed
            assertThat(client.run("held")).isEqualTo("true");
            assertThat(client.run("unlock")).isEqualTo("ok");
        });
    }

    @Test
    void manyCallsUseFewConnectionsAndDelayNoLock() {
        inEachLanguage(it -> {
            Set<String> arrived = ConcurrentHashMap.newKeySet();
            CountDownLatch stall = new CountDownLatch(1);
            ClientDriver client = it.connect(it.proxy(0, exchange -> {
                if (exchange.is("PUT")) {
                    arrived.add(exchange.header("Idempotency-Key"));
                    stall.await();
                    exchange.respond(201, CONFIRMATION, "");
                } else {
                    exchange.forward();
                }
            }).url());
            client.run("start-puts", it.key("k"), "500");
            await().atMost(TIMEOUT).until(() -> arrived.size() >= MAX_REQUESTS);
            assertThat(client.run("lock", it.key("lock"), "18")).matches(FENCE);
            assertRenewed(client, it.key("lock"));
            assertThat(client.run("unlock")).isEqualTo("ok");
            assertThat(arrived.size()).as("each timeout admits another call").isLessThan(500);
            stall.countDown();
            assertThat(client.run("join")).isEqualTo("500");
        });
    }

    @Test
    void manyWaitersUseFewConnectionsAndDelayNoOtherCall() {
        inEachLanguage(it -> {
            Set<String> waiting = ConcurrentHashMap.newKeySet();
            Set<String> served = ConcurrentHashMap.newKeySet();
            AtomicInteger most = new AtomicInteger();
            FaultyProxy proxy = it.proxy(0, exchange -> {
                if (!exchange.is("taken")) {
                    exchange.forward();
                    return;
                }
                if (!exchange.is("wait=0ms")) {
                    waiting.add(exchange.body());
                    most.accumulateAndGet(waiting.size(), Math::max);
                    Thread.sleep(4_000);
                    waiting.remove(exchange.body());
                    served.add(exchange.body());
                }
                exchange.respond(423, "text/plain\r\nKadmos-Ticket: 7", "another holder");
            });
            ClientDriver client = it.connect(proxy.url());
            client.run("start-locks", it.key("taken"), "80");
            await().atMost(TIMEOUT).until(() -> served.size() == 80);
            assertThat(client.run("put", it.key("k"), "v")).matches(ETAG);
            assertThat(client.run("lock", it.key("lock"), "18")).matches(FENCE);
            assertRenewed(client, it.key("lock"));
            assertThat(client.run("unlock")).isEqualTo("ok");
            assertThat(most).hasValueLessThanOrEqualTo(MAX_REQUESTS);
            proxy.use(exchange -> exchange.respond(200, CONFIRMATION + "\r\nKadmos-Fence: 1\r\nKadmos-Lease: 1", ""));
            assertThat(client.run("join")).isEqualTo("80");
        });
    }

    @Test
    void queuedCallsFailInAnOutageAndLeaveTheClientUsable() {
        inEachLanguage(it -> {
            FaultyProxy proxy = it.proxy(0, FaultyProxy.Exchange::staySilent);
            ClientDriver client = it.connect(Map.of("KADMOS_URL", proxy.url(), "RETRY_FOR", "1"));
            client.run("start-puts", it.key("k"), "500");
            assertThat(client.run("join")).isEqualTo("0");
            proxy.use(exchange -> exchange.respond(201, CONFIRMATION, ""));
            await().atMost(TIMEOUT).until(() -> client.run("put", it.key("k"), "v").equals("1"));
        });
    }

    private static void assertRenewed(ClientDriver client, String key) throws IOException, InterruptedException {
        String version = direct.get(key).orElseThrow().etag();
        await().atMost(TIMEOUT).until(() -> direct.get(key).filter(lock -> lock.etag().equals(version)).isEmpty());
        assertThat(client.run("held")).isEqualTo("true");
    }

    /** The node behind the proxies is a release. Traefik merges slashes, because it has its defaults. */
    @Test
    void keysKeepLeadingAndRepeatedSlashesBehindEveryProxy() throws Exception {
        String node = startRelease();
        List<String> addresses = List.of(URI.create(node).getAuthority());
        Path files = Files.createTempDirectory(directory, "proxies");
        Nginx nginx = closing(new Nginx(Tool.named("nginx"), files, URI.create(node).getPort()));
        Haproxy haproxy = closing(new Haproxy(files,
                ProxyConfiguration.haproxy(addresses, List.of()).replace("check port 9080", "")));
        Traefik traefik = closing(new Traefik(files,
                ProxyConfiguration.traefikSettings().replace("sanitizePath: false", "sanitizePath: true"),
                ProxyConfiguration.traefikRoutes(addresses, 0).replaceFirst("healthCheck: .*", "")));
        List<String> urls = List.of(node, nginx.bareUrl(), nginx.documentedUrl(), "http://127.0.0.1:" + haproxy.port(),
                "http://127.0.0.1:" + traefik.port());
        inEachLanguage(it -> {
            for (String url : urls) {
                ClientDriver client = it.connect(Map.of("KADMOS_URL", url, "KADMOS_TOKEN", ""));
                for (String key : keysWithSlashes()) {
                    assertThat(client.run("put", key, key)).as(url).matches(ETAG);
                    assertThat(client.run("get", key)).as(url).isEqualTo(key);
                    assertIsListed(node, key);
                }
            }
            String key = "/" + it.key("/k");
            assertThat(it.connect().run("put", key, "v")).matches(ETAG);
            assertThat(direct.keys(key)).containsExactly(key);
        });
        for (String url : urls) {
            for (String key : keysWithSlashes()) {
                Invocation.of(Map.of("KADMOS_URL", url), "put", key, key).succeeded();
                assertThat(Invocation.of(Map.of("KADMOS_URL", url), "get", key).succeeded()).isEqualTo(key);
                assertIsListed(node, key);
            }
        }
    }

    private static List<String> keysWithSlashes() {
        return Stream.of("/#", "//#", "#//y", "#/a///b//", "#/https://é/%2F;*!'()~")
                .map(key -> key.replace("#", UUID.randomUUID().toString())).toList();
    }

    /** A listing has the key in its query, where no proxy changes it. */
    private static void assertIsListed(String node, String key) {
        assertThat(Invocation.of(Map.of("KADMOS_URL", node), "list", key).succeeded()).isEqualTo(key + "\n");
    }

    /** Envoy Gateway redirects a path with an encoded slash to the path with merged slashes. */
    @Test
    void aRedirectToAnotherKeyIsAnError() {
        inEachLanguage(it -> {
            String other = "/kv/" + it.key("x/y");
            direct.put(it.key("x/y"), "kept");
            ClientDriver client = it.connect(it.proxy(0, exchange -> {
                if (exchange.is("%2F")) {
                    exchange.respond(307, "text/plain\r\nLocation: " + other, "");
                } else {
                    exchange.replace("x//y", "x/y").forward();
                }
            }).url());
            for (String command : List.of("put # v", "get #", "delete #", "lock # 30")) {
                assertThat(client.run(command.replace("#", it.key("x//y")))).startsWith("error 307 - false ")
                        .contains("redirects to " + other, "must leave paths unchanged");
            }
            assertThat(direct.get(it.key("x/y")).orElseThrow().text()).isEqualTo("kept");
        });
    }

    @Test
    void aRenewedCertificateIsUsedOnceItsKeyHasArrived() throws Exception {
        TestAuthority authority = TestAuthority.create(directory.resolve("authority"));
        TestAuthority.Signed first = authority.sign("first");
        TestAuthority.Signed second = authority.sign("second");
        String url = startServerThatNamesItsClient(authority.client(first));
        inEachLanguage(it -> {
            Path files = Files.createTempDirectory(directory, "tls");
            Path ca = Files.writeString(files.resolve("ca.crt"), authority.pem());
            Path certificate = Files.writeString(files.resolve("tls.crt"), first.certificatePem());
            Path key = Files.writeString(files.resolve("tls.key"), first.keyPem());
            ClientDriver client = it.connect(Map.of("KADMOS_URL", url, "KADMOS_CA_FILE", ca.toString(),
                    "KADMOS_CERT_FILE", certificate.toString(), "KADMOS_KEY_FILE", key.toString()));
            assertThat(client.run("get", "name")).isEqualTo("CN=first");
            Files.writeString(certificate, second.certificatePem());
            assertThat(client.run("get", "name")).isEqualTo("CN=first");
            Files.delete(key);
            assertThat(client.run("get", "name")).isEqualTo("CN=first");
            Files.writeString(key, second.keyPem());
            assertThat(client.run("get", "name")).isEqualTo("CN=second");
        });
    }

    @Test
    void trustsAnIntermediateAuthorityWithoutItsRootAndNoOtherAuthority() throws Exception {
        TestAuthority root = TestAuthority.create(directory.resolve("root"));
        TestAuthority intermediate = root.delegate("intermediate");
        TestAuthority.Signed leaf = intermediate.sign("leaf");
        String url = startServerThatNamesItsClient(intermediate.client(leaf));
        Path certificate = Files.writeString(directory.resolve("leaf.crt"), leaf.certificatePem());
        Path key = Files.writeString(directory.resolve("leaf.key"), leaf.keyPem());
        Path issuer = Files.writeString(directory.resolve("issuer.crt"), intermediate.pem());
        Path sibling = Files.writeString(directory.resolve("sibling.crt"), root.delegate("sibling").pem());
        inEachLanguage(it -> {
            for (var each : Map.of(issuer, "CN=leaf", sibling, "error 0 ").entrySet()) {
                assertThat(it.connect(Map.of("KADMOS_URL", url, "KADMOS_CA_FILE", each.getKey().toString(),
                        "KADMOS_CERT_FILE", certificate.toString(), "KADMOS_KEY_FILE", key.toString()))
                        .run("get", "name")).startsWith(each.getValue());
            }
        });
    }

    private String startServerThatNamesItsClient(SSLContext tls) throws IOException {
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls) {
            @Override
            public void configure(HttpsParameters connection) {
                SSLParameters parameters = tls.getDefaultSSLParameters();
                parameters.setNeedClientAuth(true);
                connection.setSSLParameters(parameters);
            }
        });
        server.createContext("/", exchange -> {
            try (exchange) {
                String name = ((HttpsExchange) exchange).getSSLSession().getPeerPrincipal().getName();
                exchange.getResponseHeaders().add("Kadmos-Version", "1");
                exchange.getResponseHeaders().add("Content-Type", "text/plain");
                exchange.sendResponseHeaders(200, name.length());
                exchange.getResponseBody().write(name.getBytes(StandardCharsets.US_ASCII));
            }
        });
        server.start();
        var _ = this.<AutoCloseable>closing(() -> server.stop(0));
        return "https://127.0.0.1:" + server.getAddress().getPort();
    }

    @Test
    void readsTheTokenFromTheFileInAVariableUnlessAnotherVariableHasOne() {
        inEachLanguage(it -> {
            String file = Files.writeString(Files.createTempFile(directory, "token", ""),
                    cluster.environment().get("KADMOS_TOKEN")).toString();
            assertThat(it.connect(Map.of("KADMOS_TOKEN", "", "KADMOS_TOKEN_FILE", file)).run("get", it.key("k")))
                    .isEqualTo("absent");
            assertThat(it.connect(Map.of("KADMOS_TOKEN_FILE", "missing")).run("get", it.key("k"))).isEqualTo("absent");
        });
    }

    @Test
    void aMirrorSurvivesTheRotationOfItsToken() {
        inEachLanguage(it -> {
            String token = cluster.environment().get("KADMOS_TOKEN");
            Path file = Files.writeString(Files.createTempFile(directory, "token", ""), token);
            AtomicInteger rejections = new AtomicInteger();
            FaultyProxy proxy = it.proxy(0, exchange -> {
                exchange.forward();
                rejections.addAndGet(exchange.header("Authorization").endsWith("not-yet-valid") ? 1 : 0);
            });
            ClientDriver client = it
                    .connect(Map.of("KADMOS_URL", proxy.url(), "KADMOS_TOKEN", "", "TOKEN_FILE", file.toString()));
            assertThat(client.run("mirror", it.key(""))).isEqualTo("0");
            Files.delete(file);
            assertThat(client.run("get", it.key("k"))).isEqualTo("absent");
            String large = "x".repeat(70_000); // needs a request of its own
            for (String value : List.of(large, "small")) {
                int before = rejections.get();
                Files.writeString(file, "not-yet-valid");
                if (!value.equals(large)) {
                    proxy.disconnect();
                }
                direct.put(it.key("k"), value);
                await().atMost(TIMEOUT).until(() -> rejections.get() > before + 1);
                Files.writeString(file, token);
                String command = value.equals(large) && !it.isJava() ? "next" : "await";
                assertThat(client.run(command, it.key("k"), value).length()).isEqualTo(value.length());
            }
        });
    }
}
