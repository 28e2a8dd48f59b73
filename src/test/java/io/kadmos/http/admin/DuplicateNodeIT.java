package io.kadmos.http.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.http.RunningGateway;

/** An empty node has the name of a running member, which is its seed. */
@Tag("long")
final class DuplicateNodeIT {

    private static final String SECRET = "--kadmos.cluster.secret=a secret that both processes of the test share";

    @Test
    void theStatusAndTheStopCheckNameTheEmptyNode() {
        try (RunningGateway member = RunningGateway.start(SECRET);
                RunningGateway empty = RunningGateway.begin(SECRET,
                        "--kadmos.peer.seeds=" + json(member, "/cluster").at("/self/address").asString())) {
            String address = json(empty, "/cluster").at("/self/address").asString();

            await().atMost(Duration.ofSeconds(40)).untilAsserted(() -> assertThat(
                    json(member, "/cluster").path("duplicateNodes")).hasToString(
                            "[{\"name\":\"alone\",\"address\":\"" + address + "\"}]"));

            JsonNode check = json(member, "/cluster/stop-check");
            assertThat(check.path("duplicateNodes")).hasSize(1);
            assertThat(check.path("detail").asString()).contains(address);
            assertThat(json(empty, "/cluster").path("duplicateNodes")).isEmpty();
        }
    }

    private static JsonNode json(RunningGateway node, String path) {
        return JsonMapper.shared().readTree(node.get(path).body());
    }
}
