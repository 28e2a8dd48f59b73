package io.kadmos.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.format.Json;

/** The advice about a full node. */
final class NodeSpaceTest {

    @ParameterizedTest
    @CsvSource({"3, 0, 1, true", "3, 0, 2, false", "3, 5, 1, false", "2, 0, 1, false"})
    void advisesStoppingItLastAndOnlyIfWritesWouldResume(int copies, int underReplicated, int full, boolean mayStop) {
        Json node = new Json().put("name", "a").put("slots", 8).put("storage", new Json().put("full", true));
        Json cluster = new Json().put("replicationFactor", copies).put("slots",
                new Json().put("underReplicated", underReplicated));

        assertThat(new NodeSpace(node).problem(new ClusterState(cluster, Collections.nCopies(full, node)))).get()
                .asString().matches("a has a full disk.*Delete keys.*add a node\\."
                        + (mayStop ? " As a last resort, stop it.*one copy less.*" : ""));
    }
}
