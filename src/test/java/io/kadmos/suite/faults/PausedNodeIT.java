package io.kadmos.suite.faults;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;
import io.kadmos.testing.load.Phase;

/**
 * Pauses a node with SIGSTOP under load until the other nodes suspect it. The node resumes with stale requests,
 * datagrams and rows, and is then needed for the quorum while the next node is paused.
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
