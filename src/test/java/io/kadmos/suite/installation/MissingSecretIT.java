package io.kadmos.suite.installation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.testing.FreePorts;
import io.kadmos.testing.ProcessNode;

/** An initial member that is restarted without a secret after other nodes have joined it, as 0.1.0 allowed. */
@Tag("long")
final class MissingSecretIT {

    private static final String INSECURE = "--kadmos.peer.insecure=true";
    private static final String LOOPBACK = "--kadmos.peer.bind-host=127.0.0.1";

    @TempDir
    private Path directory;

    @Test
    void refusesToCutItselfOffFromItsCluster() throws Exception {
        int port = FreePorts.draw();
        List<String> settings = new ArrayList<>(List.of(LOOPBACK, INSECURE));
        ProcessNode first = new ProcessNode(directory.resolve("first"), port, settings);
        ProcessNode second = new ProcessNode(directory.resolve("second"), FreePorts.draw(),
                List.of(LOOPBACK, INSECURE, "--kadmos.peer.seeds=127.0.0.1:" + port));
        try {
            first.start();
            second.start();
            first.awaitReady();
            second.awaitReady();
            second.awaitMetric("(?m)^kadmos_slots_held [1-9]");
            // An acknowledged write also makes the earlier membership changes durable.
            assertThat(first.put("key", "value")).isEqualTo(201);
            first.kill();

            settings.remove(INSECURE);
            first.start();
            assertThat(first.awaitEnd()).isEqualTo(1);
            assertThat(first.tail()).contains("kadmos.cluster.secret is missing", "kadmos.peer.insecure=true");
            assertThat(directory.resolve("first/data/peer-secret")).doesNotExist();

            settings.add(INSECURE);
            first.start();
            first.awaitReady();
        } finally {
            first.kill();
            second.kill();
        }
    }
}
