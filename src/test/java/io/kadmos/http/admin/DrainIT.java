package io.kadmos.http.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.http.RunningGateway;

/** Tests the contract of {@code /cluster/drain} on a single-node cluster, where no other node can take over. */
final class DrainIT {

    private static final String NOT_ASKED = "{\"state\":\"idle\",\"slots\":{\"total\":0,\"moved\":0,\"endangered\":0},"
            + "\"underReplicated\":0,\"readBack\":{\"confirmed\":0,\"missing\":0},"
            + "\"detail\":\"this node is not draining\"}";
    private static final String BEGUN = "{\"state\":\"draining\","
            + "\"slots\":{\"total\":4096,\"moved\":0,\"endangered\":4096},"
            + "\"underReplicated\":0,\"readBack\":{\"confirmed\":0,\"missing\":0},"
            + "\"detail\":\"0 of 4096 slots are handed over; 4096 slots would lose their majority if all draining"
            + " nodes stopped now: 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, …\"}";

    @Test
    void startsOnRequestAndReportsProgress() {
        try (RunningGateway gateway = RunningGateway.start()) {
            assertThat(gateway.get("/cluster/drain").body()).isEqualTo(NOT_ASKED);
            gateway.put("/kv/kept", "x");
            HttpResponse<String> begun = gateway.send("POST", "/cluster/drain", "");
            assertThat(begun.statusCode()).isEqualTo(202);
            assertThat(begun.headers().firstValue("Content-Type")).hasValue("application/json");
            assertThat(begun.body()).isEqualTo(BEGUN);
            assertThat(gateway.send("POST", "/cluster/drain", "").statusCode()).isEqualTo(202);
            assertThat(gateway.get("/cluster/drain").body()).isEqualTo(BEGUN);
            assertThat(gateway.management("/actuator/health/readiness").body())
                    .contains("\"reason\":\"draining\"", "0 of 4096 slots are handed over");
            assertThat(gateway.get("/kv/kept").body()).isEqualTo("x");
        }
    }

    @Test
    void allowsNoOtherMethod() {
        try (RunningGateway gateway = RunningGateway.start()) {
            for (String method : List.of("PUT", "DELETE", "PATCH")) {
                HttpResponse<String> refused = gateway.send(method, "/cluster/drain", "");
                assertThat(refused.statusCode()).isEqualTo(405);
                assertThat(refused.headers().firstValue("Allow").orElseThrow().split(", ?"))
                        .containsExactlyInAnyOrder("GET", "POST");
                assertThat(refused.body()).contains("\"type\":\"/problems/method-not-allowed\"");
            }
            assertThat(gateway.get("/cluster/drain").body()).isEqualTo(NOT_ASKED);
        }
    }
}
