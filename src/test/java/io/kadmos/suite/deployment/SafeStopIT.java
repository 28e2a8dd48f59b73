package io.kadmos.suite.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.kubernetes.ApiServerDouble;
import io.kadmos.kubernetes.PodList;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;

/** Deletes pods while others are down or terminating. The test acts as controller and kubelet. */
@Tag("long")
final class SafeStopIT {

    private static final List<String> PODS = List.of("kadmos-0", "kadmos-1", "kadmos-2");
    private static final String WAITING_FOR = "stopping or not yet restored: ";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir
    private Path directory;

    private final PodList pods = new PodList().running(PODS.toArray(String[]::new));

    @Test
    void podsWaitAndTakeTurnsUntilTheyAreForcedOrUninstalled() throws Exception {
        try (ApiServerDouble server = ApiServerDouble.start(directory.resolve("kubernetes"));
                ProcessCluster cluster = new ProcessCluster(directory, PODS)) {
            server.serve(pods);
            cluster.form("--kadmos.cluster.secret=" + ProcessCluster.SECRET,
                    "--kadmos.kubernetes.scale-down-detection=true",
                    "--kadmos.kubernetes.api-server=" + server.address(),
                    "--kadmos.kubernetes.service-account-dir=" + server.account());
            cluster.awaitWhole();
            ProcessNode zero = cluster.node("kadmos-0");
            ProcessNode one = cluster.node("kadmos-1");
            ProcessNode two = cluster.node("kadmos-2");

            twoPodsWaitForTheThirdAndThenTakeTurns(zero, one, two);
            assertThat(server.requests()).anyMatch(request -> request.startsWith("GET /api/v1/namespaces/stores/pods"
                    + "?labelSelector=app.kubernetes.io%2Fname%3Dkadmos%2Crelease%3Da "));

            // kadmos-2 is still down, so either remaining pod waits.
            Instant deletion = Instant.now();
            delete(zero, deletion);
            awaitWaiting(zero, 0);
            pods.deleted(zero.name(), deletion, Duration.ofHours(1), "false");
            zero.awaitEnd();
            assertThat(zero.output()).contains("not waiting for other nodes: the pod's annotation");

            restart(zero);
            int logged = one.output().length();
            delete(one, Instant.now());
            awaitWaiting(one, logged);
            server.reply(401, "");
            one.awaitEnd();
            assertThat(one.output().substring(logged)).contains("the service account was deleted");
        }
    }

    /** Ends with kadmos-2 down and the other pods running. */
    private void twoPodsWaitForTheThirdAndThenTakeTurns(ProcessNode zero, ProcessNode one, ProcessNode two)
            throws Exception {
        zero.kill();
        Instant deletion = Instant.now();
        delete(two, deletion);
        delete(one, deletion);
        one.awaitOutput(WAITING_FOR + "kadmos-0;");
        two.awaitOutput(WAITING_FOR + "kadmos-0, kadmos-1;");
        assertWritable(two);
        assertThat(two.readiness()).contains("\"readinessState\":{\"status\":\"UP\"}");

        restart(zero);
        one.awaitEnd();
        assertThat(one.output()).contains("safe to stop: no slot loses its majority");
        assertWritable(zero);
        two.awaitOutput(WAITING_FOR + "kadmos-1;");
        assertThat(two.isRunning()).isTrue();

        restart(one);
        two.awaitEnd();
        assertThat(two.output()).contains("safe to stop: no slot loses its majority");
        assertWritable(zero);
        pods.running(two.name());
    }

    private void delete(ProcessNode node, Instant at) {
        pods.deleted(node.name(), at);
        node.askToStop();
    }

    private void restart(ProcessNode node) throws Exception {
        pods.running(node.name());
        node.start();
        node.awaitReady();
    }

    private static void awaitWaiting(ProcessNode node, int alreadyLogged) {
        await().atMost(TIMEOUT).until(() -> node.output().indexOf(WAITING_FOR, alreadyLogged) >= 0);
    }

    /** Retries, because a busy machine may miss a deadline. Nothing restores a lost majority meanwhile. */
    private static void assertWritable(ProcessNode node) {
        await().atMost(TIMEOUT).until(() -> node.put("key", "value") / 100 == 2);
    }
}
