package io.kadmos.suite.installation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.testing.FreePorts;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;

/** A node whose only seed does not resolve. A file of hosts replaces DNS. */
@Tag("long")
final class UnresolvedSeedIT {

    @Test
    void readinessAndOneWarningNameTheSeed(@TempDir Path directory) throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n");
        String seed = "typo.invalid:" + FreePorts.draw();
        ProcessNode node = new ProcessNode(directory.resolve("alice"), FreePorts.draw(),
                List.of("--kadmos.peer.bind-host=127.0.0.1", "--kadmos.peer.seeds=" + seed,
                        "--kadmos.cluster.secret=" + ProcessCluster.SECRET));
        try (AutoCloseable _ = node::kill) {
            node.start(List.of("-Djdk.net.hosts.file=" + hosts));
            node.await("\"reason\":\"joining\"");
            await().atMost(Duration.ofSeconds(30)).during(Duration.ofSeconds(3)).untilAsserted(() -> {
                assertThat(node.readiness()).contains(seed);
                assertThat(node.output()).containsOnlyOnce("cannot resolve the seeds [" + seed);
            });

            Files.writeString(hosts, "127.0.0.1 localhost typo.invalid\n");
            await().atMost(Duration.ofMinutes(1)).untilAsserted(
                    () -> assertThat(node.readiness()).contains("joining").doesNotContain(seed));
        }
    }
}
