package io.kadmos.suite.clients;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import io.kadmos.client.KadmosClient;
import io.kadmos.testing.InitializedCluster;
import io.kadmos.testing.ProcessNode;
import io.kadmos.testing.Tool;

/**
 * Runs the programs of the manual on a cluster from {@code kadmos init} while its nodes fail: in each language with the
 * URLs of all nodes, and in Python behind each documented proxy. Programs and proxies keep their documented timeouts.
 */
@Tag("long")
@Isolated("25 programs and three nodes saturate the machine")
final class BadDayIT {

    /** The TTL of the examples' locks, so that a holder that stays with the faulty node loses its lock. */
    private static final Duration FAULT = Duration.ofSeconds(15);
    private static final Duration OUTAGE = Duration.ofSeconds(20);

    @TempDir
    private static Path directory;
    private static Tool nft;
    private static Tool curl;
    private static ExampleLauncher launcher;
    @AutoClose
    private static InitializedCluster cluster;
    @AutoClose
    private static Nginx nginx;
    @AutoClose
    private static Haproxy haproxy;

    @BeforeAll
    static void start() throws Exception {
        nft = Tool.named("nft");
        assumeTrue(nft.run("list", "tables").status() == 0, "nft needs root");
        curl = Tool.named("curl");
        launcher = new ExampleLauncher(directory);
        cluster = new InitializedCluster(directory);
        for (ProcessNode node : cluster.nodes()) {
            node.start();
        }
        awaitReadyNodes();
        List<String> addresses = IntStream.range(0, 3).mapToObj(node -> cluster.url(node).getAuthority()).toList();
        List<Integer> managementPorts = cluster.nodes().stream()
                .map(node -> URI.create("http://" + node.managementAddress()).getPort()).toList();
        Path certificate = caFile().resolveSibling("127.0.0.1/tls.pem");
        nginx = new Nginx(Tool.named("nginx"), directory,
                ProxyConfiguration.nginxWithTls(addresses, certificate, caFile()));
        haproxy = new Haproxy(directory,
                ProxyConfiguration.haproxyWithTls(addresses, managementPorts, certificate, caFile()));
    }

    @Test
    void theProgramsOfTheManualStayCorrectAndContinueAfterEachFault() throws Exception {
        try (KadmosClient direct = cluster.client();
                BadDayApplication application = new BadDayApplication(direct, launcher)) {
            for (ClientLanguage language : ClientLanguage.values()) {
                application.start(language.blockName(), language, cluster.environment());
            }
            application.start("nginx", ClientLanguage.PYTHON, environmentFor(nginxUrl()));
            application.start("haproxy", ClientLanguage.PYTHON, environmentFor(haproxyUrl()));
            recover(application, "the start");

            // A client moves to the next URL after a failure, and the faults follow it.
            freeze(0);
            recover(application, "a frozen node");
            killAndRestart(1);
            recover(application, "a killed node");
            cutOff(2);
            recover(application, "a node without its peers");
            loseQuorum(application);
            recover(application, "no quorum");
            application.finishAndVerify();
        }
    }

    private static void freeze(int index) throws IOException, InterruptedException {
        cluster.awaitSafeToStop(index);
        ProcessNode node = cluster.nodes().get(index);
        node.pause();
        Thread.sleep(FAULT);
        awaitFailover(nginxUrl());
        awaitFailover(haproxyUrl());
        node.resume();
    }

    private static void killAndRestart(int index) throws IOException {
        cluster.awaitSafeToStop(index);
        ProcessNode node = cluster.nodes().get(index);
        node.kill();
        node.start();
    }

    /** Drops the datagrams from and to the node's peer port. Clients still reach the node. */
    private static void cutOff(int index) throws IOException, InterruptedException {
        cluster.awaitSafeToStop(index);
        int port = cluster.nodes().get(index).peerPort();
        String table = "kadmos_bad_day_" + port;
        nft.run("""
                table ip %1$s {
                    chain input {
                        type filter hook input priority 0
                        ip saddr %2$s udp sport %3$s drop
                        ip daddr %2$s udp dport %3$s drop
                    }
                }
                """.formatted(table, cluster.url(index).getHost(), port)).succeeded();
        try {
            Thread.sleep(FAULT);
            cluster.nodes().get(index).await("isolated");
            awaitFailover(haproxyUrl());
        } finally {
            nft.run("delete", "table", "ip", table).succeeded();
        }
    }

    /** The leader of the election returns later than the nodes, so that it tries to overwrite its successor. */
    private static void loseQuorum(BadDayApplication application) throws IOException, InterruptedException {
        application.awaitSuccessorOf(application.leader()); // a new leader has most of its writes before it
        RunningExample leader = application.leader();
        leader.signal("STOP");
        List<ProcessNode> majority = cluster.nodes().subList(1, 3);
        for (ProcessNode node : majority) {
            node.pause();
        }
        Thread.sleep(OUTAGE);
        for (ProcessNode node : majority) {
            node.resume();
        }
        application.awaitSuccessorOf(leader);
        leader.signal("CONT");
    }

    /** Waits until a client without retries succeeds so often in a row that the proxy must be avoiding a node. */
    private static void awaitFailover(String proxyUrl) {
        await().atMost(RunningExample.TIMEOUT)
                .untilAsserted(() -> curl.run("-q", "-fsS", "--fail-early", "--noproxy", "*",
                        "--max-time", "20", "--cacert", caFile().toString(), "-u",
                        ":" + cluster.environment().get("KADMOS_TOKEN"),
                        proxyUrl + "/kv/{" + String.join(",", Collections.nCopies(30, "visits")) + "}").succeeded());
    }

    private static void recover(BadDayApplication application, String period) throws IOException, InterruptedException {
        awaitReadyNodes();
        application.awaitProgress();
        application.report(period);
    }

    private static void awaitReadyNodes() throws IOException, InterruptedException {
        for (ProcessNode node : cluster.nodes()) {
            node.awaitReady();
        }
    }

    private static Map<String, String> environmentFor(String url) {
        Map<String, String> environment = new HashMap<>(cluster.environment());
        environment.put("KADMOS_URL", url);
        return environment;
    }

    private static String nginxUrl() {
        return nginx.documentedUrl().replace("http:", "https:");
    }

    private static String haproxyUrl() {
        return "https://127.0.0.1:" + haproxy.port();
    }

    private static Path caFile() {
        return directory.resolve("kadmos-cluster/ca.crt");
    }
}
