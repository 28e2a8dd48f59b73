package io.kadmos.suite.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.kubernetes.ApiServerDouble;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;
import io.kadmos.testing.load.Phase;

/** Stops pods while clients read and write. Only a pod that is removed permanently hands over its slots. */
@Order(2)
@Tag("long")
final class ScaleDownIT {

    private static final List<String> PODS = List.of("kadmos-0", "kadmos-1", "kadmos-2", "kadmos-3");

    @TempDir
    private Path directory;

    @Test
    void losesNothingWhenASetIsScaledDown() throws Exception {
        try (ApiServerDouble server = ApiServerDouble.start(directory.resolve("kubernetes"));
                ProcessCluster cluster = new ProcessCluster(directory, PODS).withFewSlots()) {
            server.replicas(PODS.size());
            form(cluster, server);
            phase("a rolling restart", cluster, _ -> restart(cluster.node("kadmos-3")));
            server.replicas(1);
            phase("a scale-down to one", cluster, _ -> scaleDown(cluster, "kadmos-1", "kadmos-2", "kadmos-3"));
            server.stop();
            phase("a restart without an API server", cluster, phase -> restartUnasked(phase, cluster.node("kadmos-0")));
        }
    }

    @Test
    void aPodThatSlotsNeedStaysBeyondTheTimeoutUntilAnotherNodeHasThem() throws Exception {
        try (ApiServerDouble server = ApiServerDouble.start(directory.resolve("kubernetes"));
                ProcessCluster cluster = new ProcessCluster(directory, List.of("kadmos-1"),
                        "--kadmos.replication.factor=1", "--kadmos.kubernetes.drain-timeout=1s")) {
            server.replicas(1);
            form(cluster, server);
            ProcessNode leaver = cluster.node("kadmos-1");
            assertThat(leaver.put("color", "red")).isEqualTo(201);

            leaver.askToStop();
            leaver.awaitOutput("waiting until the grace period ends");
            assertThat(leaver.output()).contains("4096 slots would lose their majority", ": 0, 1, 2, ");

            ProcessNode heir = cluster.addJoiner("heir");
            heir.start();
            leaver.awaitEnd();
            heir.awaitReady();
            assertThat(heir.get("color").body()).isEqualTo("red");
        }
    }

    @Test
    void aDrainEndsWhenItsNamespaceIsDeleted() throws Exception {
        try (ApiServerDouble server = ApiServerDouble.start(directory.resolve("kubernetes"));
                ProcessCluster cluster = new ProcessCluster(directory, List.of("kadmos-1"))) {
            server.replicas(1);
            form(cluster, server);
            ProcessNode leaver = cluster.node("kadmos-1");
            leaver.askToStop();
            leaver.awaitOutput("draining before shutdown");
            server.deleteNamespace();
            leaver.awaitEnd();
            assertThat(leaver.output()).contains("no node is left to take over");
        }
    }

    private static void form(ProcessCluster cluster, ApiServerDouble server) throws Exception {
        cluster.form("--kadmos.cluster.secret=" + ProcessCluster.SECRET,
                "--kadmos.kubernetes.scale-down-detection=true", "--kadmos.kubernetes.api-server=" + server.address(),
                "--kadmos.kubernetes.service-account-dir=" + server.account());
    }

    private interface Events {
        void happen(Phase phase) throws Exception;
    }

    private static void phase(String name, ProcessCluster cluster, Events events) throws Exception {
        try (Phase phase = new Phase(name, cluster)) {
            events.happen(phase);
            phase.end();
            System.out.println(phase);
        }
    }

    private static void restart(ProcessNode node) throws Exception {
        node.terminate();
        assertThat(node.output()).contains("without a drain: the StatefulSet specifies ordinals 0 to 3")
                .doesNotContain("drain state=");
        node.start();
        node.awaitReady();
    }

    /**
     * Stops all pods at once, as a StatefulSet with parallel pod management does. A write that is still unacknowledged
     * may fail the read-back (protocol.md T11). The phase verifies the acknowledged ones.
     */
    private static void scaleDown(ProcessCluster cluster, String... names) throws Exception {
        List<ProcessNode> leavers = Stream.of(names).map(cluster::node).toList();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Callable<Integer>> ends = leavers.stream().<Callable<Integer>>map(leaver -> leaver::terminate)
                    .toList();
            for (Future<Integer> end : threads.invokeAll(ends)) {
                end.get();
            }
        }
        for (ProcessNode leaver : leavers) {
            assertThat(leaver.output()).contains("removed permanently", " read back",
                    ": stopping this node loses nothing");
            assertThat(cluster.statesOf(leaver.name())).containsOnly("gone");
        }
    }

    private static void restartUnasked(Phase phase, ProcessNode node) throws Exception {
        node.terminate();
        assertThat(node.output()).contains("because it is unknown whether this pod will return")
                .doesNotContain("drain state=");
        long stoppedAt = System.nanoTime();
        node.start();
        node.await("\"reason\":"); // any response of the probe: the time from there to readiness still counts
        phase.excuseDowntime(stoppedAt);
        node.awaitReady();
    }
}
