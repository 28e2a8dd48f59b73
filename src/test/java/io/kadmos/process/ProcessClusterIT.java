package io.kadmos.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import io.kadmos.testing.FreePorts;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;

/**
 * Kills and restarts three node processes on loopback. No acknowledged write may be lost, and a rolling restart must
 * not fail any request.
 */
@Isolated("it measures a pause, and none of its requests may fail")
@Tag("long")
final class ProcessClusterIT {

    private static final Duration MAX_PAUSE = Duration.ofSeconds(3);
    private static final int WRITES_BEFORE = 100;
    private static final int WRITES_AFTER = 200;
    private static final int CLIENTS = 8;
    private static final List<String> NAMES = List.of("alice", "bob", "carol");

    @TempDir
    private Path directory;

    @Test
    void losesNothingThatWasAcknowledged() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, NAMES)) {
            cluster.form();
            List<ProcessNode> nodes = cluster.nodes();
            List<String> acknowledged = new ArrayList<>();
            write(acknowledged, WRITES_BEFORE, nodes);
            nodes.get(2).kill();
            Duration longest = write(acknowledged, WRITES_AFTER, cluster.running());
            assertThat(longest).as("the longest pause of the writes after a kill").isLessThan(MAX_PAUSE);
            assertThat(acknowledged).hasSizeGreaterThan(WRITES_BEFORE + WRITES_AFTER / 2);

            nodes.get(0).kill();
            nodes.get(1).kill();
            for (ProcessNode node : nodes) {
                node.start();
            }
            for (ProcessNode node : nodes) {
                node.awaitReady();
            }
            for (ProcessNode gateway : nodes) {
                for (String key : acknowledged) {
                    assertThat(gateway.get(key).body()).isEqualTo("value of " + key);
                }
            }
        }
    }

    @Test
    void nodesMayDifferInTheSizeOfTheirDatagrams() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, List.of("alice", "bob"),
                ProcessCluster.LONG_DEADLINE)) {
            ProcessNode alice = cluster.addInitialMember("alice", ProcessCluster.SECRET);
            ProcessNode bob = cluster.addInitialMember("bob", ProcessCluster.SECRET);
            alice.start(List.of("-Dkadmos.peer.max-datagram-bytes=9000"));
            bob.start();
            alice.awaitReady();
            bob.awaitReady();
            String large = "x".repeat(20_000);
            assertThat(alice.put("large", large)).isEqualTo(201);
            assertThat(bob.get("large").body()).isEqualTo(large);
            assertThat(bob.metrics()).contains("kadmos_datagrams_dropped_total{reason=\"not-authentic\"} 0.0");
        }
    }

    @Test
    void reportsAWrongSecretAndServesNoClient() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, NAMES)) {
            ProcessNode alice = cluster.addInitialMember("alice", ProcessCluster.SECRET);
            ProcessNode bob = cluster.addInitialMember("bob", ProcessCluster.SECRET);
            ProcessNode carol = cluster.addInitialMember("carol", "quite another secret");
            alice.start();
            bob.start();
            carol.start();
            carol.await("\"reason\":\"auth-mismatch\"");
            alice.await("\"reason\":\"auth-mismatch\"");
            assertThat(carol.put("a", "x")).isEqualTo(503);
            assertThat(alice.put("a", "x")).isEqualTo(503);
        }
    }

    @Test
    void failsNoRequestOfClientsThatKeepTheirConnectionsInARollingRestart() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, NAMES, "--kadmos.node.stop-delay=3s",
                "--kadmos.http.request-deadline=20s")) {
            cluster.form();
            try (ReadyNodes balancer = new ReadyNodes(cluster.nodes())) {
                List<KeepAliveClient> clients = IntStream.range(0, CLIENTS)
                        .mapToObj(i -> new KeepAliveClient("rolling-" + i, balancer::any)).toList();
                List<Thread> threads = clients.stream().map(Thread::startVirtualThread).toList();
                for (ProcessNode node : cluster.nodes()) {
                    assertThat(node.terminate()).isEqualTo(143);
                    node.start();
                    node.awaitReady();
                }
                clients.forEach(KeepAliveClient::end);
                for (Thread thread : threads) {
                    thread.join();
                }
                System.out.println("rolling restart: "
                        + clients.stream().mapToInt(KeepAliveClient::responses).sum() + " answers over "
                        + clients.stream().mapToInt(KeepAliveClient::connections).sum()
                        + " connections, the slowest in "
                        + clients.stream().map(KeepAliveClient::slowestMillis).toList() + " ms");
                assertThat(clients.stream().flatMap(each -> each.failures().stream())).isEmpty();
                assertThat(clients).allMatch(each -> each.responses() > 100);
            }
        }
    }

    @Test
    void endsCleanlyWhenAsked() throws Exception {
        ProcessNode alone = new ProcessNode(directory.resolve("alone"), FreePorts.draw(), List.of());
        try {
            alone.start();
            alone.awaitReady();
            assertThat(alone.put("a", "x")).isEqualTo(201);
            assertThat(alone.terminate()).isEqualTo(143);
            assertThat(alone.output()).contains("stopped").doesNotContain("Exception", "ERROR", "WARN", "\tat ");
            alone.start();
            alone.awaitReady();
            assertThat(alone.get("a").body()).isEqualTo("x");
        } finally {
            alone.kill();
        }
    }

    /** Writes new keys sequentially, despite failures. Returns the longest time between two acknowledgements. */
    private static Duration write(List<String> acknowledged, int count, List<ProcessNode> gateways)
            throws InterruptedException {
        long lastNanos = System.nanoTime();
        long longestNanos = 0;
        for (int i = 0; i < count; i++) {
            String key = "key-" + acknowledged.size() + "-" + i;
            if (isAcknowledged(gateways.get(i % gateways.size()), key)) {
                acknowledged.add(key);
                longestNanos = Math.max(longestNanos, System.nanoTime() - lastNanos);
                lastNanos = System.nanoTime();
            }
        }
        return Duration.ofNanos(Math.max(longestNanos, System.nanoTime() - lastNanos));
    }

    private static boolean isAcknowledged(ProcessNode gateway, String key) throws InterruptedException {
        try {
            return gateway.put(key, "value of " + key) < 300;
        } catch (IOException e) {
            return false;
        }
    }
}
