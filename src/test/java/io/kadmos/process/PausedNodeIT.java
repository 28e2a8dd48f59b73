package io.kadmos.process;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * SIGSTOP under load, until the others suspect the node. It wakes with old requests, old datagrams and old rows, and
 * then has to make the majority while the next node is stopped.
 */
@Tag("long")
final class PausedNodeIT {

    @TempDir
    private Path directory;

    @Test
    void theHistoryStaysLinearizable() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, List.of("alice", "bob", "carol"))) {
            cluster.form();
            try (Phase phase = new Phase("nodes are paused", cluster)) {
                for (ProcessNode node : cluster.nodes()) {
                    node.pause();
                    cluster.awaitState(node.name(), "suspect");
                    node.resume();
                    cluster.awaitState(node.name(), "active");
                }
                phase.end();
                System.out.println(phase);
            }
        }
    }
}
