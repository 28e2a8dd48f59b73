package io.kadmos.suite.deployment.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.testcontainers.junit.jupiter.Testcontainers;

import io.kadmos.chart.BackupJob;

/**
 * Runs three nodes from the Dockerfile's image, and disconnects, kills, moves and wipes their containers.
 * Every test starts with a cluster that tolerates the loss of any one node.
 */
@Testcontainers(disabledWithoutDocker = true)
@Isolated("Linux gives a container a fixed share of the CPU, however many threads the nodes of other tests run")
@Tag("long")
final class ContainerClusterIT {

    private static final int TRIES = 10;

    private static String image;
    private static ContainerCluster cluster;

    @BeforeAll
    static void form() throws IOException, InterruptedException {
        image = KadmosImage.build();
        cluster = ContainerCluster.bootstrapped(image);
    }

    @BeforeEach
    void awaitWhole() throws IOException, InterruptedException {
        cluster.awaitWhole();
    }

    @AfterAll
    static void end() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void everyNodeReturnsAValuePutThroughAnother() throws Exception {
        for (ContainerNode node : cluster.nodes()) {
            expectEverywhere(put(node));
        }
    }

    @Test
    void runsWithoutPrivileges() throws Exception {
        ContainerNode alice = cluster.node("alice");
        assertThat(alice.run("id", "-u")).isEqualTo("10001\n");
        assertThat(alice.run("sh", "-c", "touch /kadmos/x 2>&1")).contains("Read-only file system");
        assertThat(alice.run("bash", "healthcheck.sh")).contains("\"reason\":\"ready\"");
    }

    @Test
    void javaToolOptionsOverrideTheDefaultsAndKeepTheAotCacheUsable() throws Exception {
        String java = "java -XX:AOTCache=kadmos.aot -XX:AOTMode=on @java.options -XX:+PrintFlagsFinal -version";
        ContainerNode alice = cluster.node("alice");

        assertThat(alice.run("sh", "-c", java)).containsPattern("MaxRAMPercentage += 50\\.")
                .containsPattern("UseG1GC += true").containsPattern("InitialHeapSize += 50331648");
        assertThat(alice.run("sh", "-c", "JAVA_TOOL_OPTIONS=-XX:MaxRAMPercentage=40 " + java + " && echo started"))
                .containsPattern("MaxRAMPercentage += 40\\.").endsWith("started\n");
        assertThat(alice.run("sh", "-c", "JAVA_TOOL_OPTIONS=-XX:+UseSerialGC " + java + " && echo started"))
                .containsPattern("UseSerialGC += true").endsWith("started\n");
        assertThat(alice.run("sh", "-c", "_JAVA_OPTIONS=-XX:+UseParallelGC kadmos --help")).contains("remove-node");
    }

    @Test
    void aBackupByTheCronJobsCommandRestoresIntoANewCluster() throws Exception {
        String key = put(cluster.node("alice"));

        try (BackupVolume volume = new BackupVolume(image); ContainerCluster fresh = ContainerCluster.single(image)) {
            volume.run(cluster.network(), "bob", BackupJob.command());
            String file = volume.run(cluster.network(), "bob", List.of("ls", "-A", "/backups")).strip();
            assertThat(file).matches("kadmos-\\S+\\.ndjson\\.gz");
            ContainerNode restored = fresh.node("alice");
            assertThat(restored.get(key).statusCode()).isEqualTo(404);

            volume.run(fresh.network(), "alice", List.of("kadmos", "restore", "/backups/" + file));

            expect(restored, key);
            assertThat(restored.run("kadmos", "list")).contains(key)
                    .isEqualTo(cluster.node("carol").run("kadmos", "list"));
        }
    }

    @Test
    void continuesWithoutANodeThatIsCutOff() throws Exception {
        ContainerNode carol = cluster.node("carol");
        carol.disconnect();
        String key = put(cluster.node("alice"));
        expect(cluster.node("bob"), key);
        carol.reconnect();
        carol.awaitReady();
        expectEverywhere(key);
    }

    @Test
    void namesALinkOnWhichLongDatagramsGetLost() throws Exception {
        assumeThat(System.getProperty("user.name")).as("only root changes the firewall of a container")
                .isEqualTo("root");
        ContainerNode carol = cluster.node("carol");
        carol.loseLongDatagrams();
        carol.await("\"reason\":\"mtu\"");
        cluster.node("alice").await("to or from carol");
        expectEverywhere(put(cluster.node("bob")));
        carol.passLongDatagrams();
        carol.awaitReady();
    }

    @Test
    void losesNothingWhenAllAreKilled() throws Exception {
        String key = put(cluster.node("alice"));
        cluster.nodes().forEach(ContainerNode::kill);
        cluster.nodes().forEach(ContainerNode::startAgain);
        for (ContainerNode node : cluster.nodes()) {
            node.awaitReady();
        }
        expectEverywhere(key);
    }

    @Test
    void findsANodeAtAnotherAddress() throws Exception {
        String key = put(cluster.node("alice"));
        cluster.move("bob").awaitReady();
        expectEverywhere(key);
    }

    @Test
    void fillsADiskThatWasLost() throws Exception {
        String key = put(cluster.node("alice"));
        assertThat(cluster.node("carol").stop()).as("the exit code after SIGTERM").isEqualTo(143);
        cluster.wipe("carol");
        ContainerNode carol = cluster.add("carol", ContainerCluster.SECRET);
        carol.start();
        carol.awaitReady();
        expectEverywhere(key);
    }

    /** Puts a new key, which may take several attempts while the other nodes detect that a node is down. */
    private static String put(ContainerNode gateway) throws InterruptedException {
        String key = "key-" + UUID.randomUUID();
        int status = 0;
        for (int i = 0; i < TRIES && status != 201 && status != 204; i++) {
            status = gateway.put(key, "value of " + key);
        }
        assertThat(status).isIn(201, 204);
        return key;
    }

    private static void expectEverywhere(String key) throws IOException, InterruptedException {
        for (ContainerNode node : cluster.nodes()) {
            expect(node, key);
        }
    }

    /** Retries a failed read, because a busy machine may miss the deadline. */
    private static void expect(ContainerNode gateway, String key) throws IOException, InterruptedException {
        HttpResponse<String> reply = gateway.get(key);
        for (int i = 1; i < TRIES && reply.statusCode() == 503; i++) {
            reply = gateway.get(key);
        }
        assertThat(reply.body()).as("through " + gateway.name()).isEqualTo("value of " + key);
    }
}
