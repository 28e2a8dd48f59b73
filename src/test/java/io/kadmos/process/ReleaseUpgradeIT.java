package io.kadmos.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Upgrades a cluster from the real jar of the last release and rolls it back, one node at a time and under load. */
@Tag("long")
@Isolated("it changes the jar that nodes start from")
final class ReleaseUpgradeIT {

    private static final String JAR_PROPERTY = "packaged.jar";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final List<String> NAMES = List.of("alice", "bob", "carol");
    /** Values above 1 MiB are stored in chunks, which the load does not cover. */
    private static final int LARGE_BYTES = 1_500_000;

    @TempDir
    private Path directory;

    @Test
    void historyStaysLinearizableThroughAnUpgradeAndARollback() throws Exception {
        Tool.Result build = Tool.named("bash").run(".ci/previous-release");
        assertThat(build.status()).as(build.output()).isZero();
        Release previous = new Release(Path.of(build.output().lines().toList().getLast()), List.of());
        Release current = new Release(ProcessNode.jar(), AotCache.options());
        assertThat(previous.version()).isNotEqualTo(current.version());

        try (ProcessCluster cluster = new ProcessCluster(directory, NAMES)) {
            for (String name : NAMES) {
                previous.start(cluster.addInitialMember(name, ProcessCluster.SECRET));
            }
            for (ProcessNode node : cluster.nodes()) {
                node.awaitReady();
            }
            try (Phase phase = new Phase("upgrade and rollback", cluster)) {
                roll(cluster, current);
                roll(cluster, previous);
                phase.end();
                System.out.println(phase);
            }
        }
    }

    /** Restarts each node with the release. While the second node is down, every quorum has both versions. */
    private static void roll(ProcessCluster cluster, Release release) throws Exception {
        String large = release.version() + "x".repeat(LARGE_BYTES);
        ProcessNode first = cluster.nodes().getFirst();
        await().atMost(TIMEOUT).ignoreException(HttpTimeoutException.class)
                .until(() -> first.put("large", large) < 300);
        for (ProcessNode node : cluster.nodes()) {
            assertThat(node.terminate()).isEqualTo(143);
            ProcessNode other = cluster.running().getFirst();
            await("a write without " + node.name()).atMost(TIMEOUT).until(() -> other.put("small", "x") < 300);
            release.start(node);
            node.awaitReady();
            cluster.awaitState(node.name(), "active");
        }
        await("the large value").atMost(TIMEOUT).ignoreException(HttpTimeoutException.class)
                .until(() -> first.get("large").body().equals(large));
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(first.cluster("/nodes").get("nodes").values())
                .map(node -> node.get("version").asString()).hasSameSizeAs(NAMES).containsOnly(release.version()));
    }

    private record Release(Path jar, List<String> javaOptions) {

        String version() {
            return jar.getFileName().toString().replaceAll("^kadmos-|\\.jar$", "");
        }

        void start(ProcessNode node) throws IOException {
            String packaged = System.setProperty(JAR_PROPERTY, jar.toString());
            try {
                node.start(javaOptions);
            } finally {
                System.setProperty(JAR_PROPERTY, packaged);
            }
        }
    }
}
