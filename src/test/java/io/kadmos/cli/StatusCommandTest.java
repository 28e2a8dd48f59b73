package io.kadmos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

import io.kadmos.service.value.Json;

final class StatusCommandTest {

    @Test
    void advisesWaitingWhileAllNodesRun() {
        assertThat(problems("a", "b", "c")).singleElement().asString().contains("All nodes are running")
                .doesNotContain("Start the nodes");
    }

    /** A node that has restarted does not list a member that has been down since then. */
    @Test
    void advisesStartingAMemberThatIsNotListed() {
        assertThat(problems("a", "b", "d")).singleElement().asString().contains("Start the nodes");
    }

    private static List<String> problems(String... running) {
        Json cluster = Json.parse("""
                {"replicationFactor": 3, "slots": {"total": 8, "underReplicated": 8}, "brokenLinks": [],
                 "placement": {"nodes": [{"id": "a"}, {"id": "b"}, {"id": "c"}]}}""").orElseThrow();
        return StatusCommand.problems(new ClusterState(cluster, Stream.of(running)
                .map(id -> new Json().put("id", id).put("name", id).put("state", "active").put("slots", 8L)).toList()));
    }
}
