package io.kadmos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Looks up a zone at a fake API server. */
@Tag("long")
final class ZoneLookupIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String ELSEWHERE = "{\"nodeName\": \"other\", \"zone\": \"zone-a\"}";

    @Test
    void waitsForTheEndpointAndReportsEveryFailure(@TempDir Path directory) throws Exception {
        try (ApiServerDouble fake = ApiServerDouble.start(directory)) {
            ApiServer server = new ApiServer(fake.address(), new ServiceAccount(fake.account()), TIMEOUT);
            AtomicInteger requests = new AtomicInteger();
            fake.reply(exchange -> ApiServerDouble.send(exchange, 200, requests.getAndIncrement() == 0
                    ? slices(ELSEWHERE)
                    : slices(ELSEWHERE + ", {\"nodeName\": \"mine\", \"zone\": \"zone-b\"}")));
            assertThat(server.zoneOf("mine", "store", TIMEOUT)).isEqualTo(new ZoneLookup.Found(Optional.of("zone-b")));
            assertThat(fake.requests()).hasSize(2).containsOnly("GET /apis/discovery.k8s.io/v1/namespaces/stores"
                    + "/endpointslices?labelSelector=kubernetes.io%2Fservice-name%3Dstore Bearer first-token");

            fake.reply(200, slices("{\"nodeName\": \"mine\"}"));
            assertThat(server.zoneOf("mine", "store", TIMEOUT)).isEqualTo(new ZoneLookup.Found(Optional.empty()));
            fake.reply(200, slices(ELSEWHERE));
            assertThat(failure(server)).contains("no endpoint on the Kubernetes node mine");
            fake.reply(403, "");
            assertThat(failure(server)).contains("list permission on endpointslices");
            fake.reply(200, "<html>");
            assertThat(failure(server)).contains("not JSON");
            fake.reply(503, "");
            assertThat(failure(server)).contains("503");
        }
    }

    private static String failure(ApiServer server) {
        return ((ZoneLookup.Failed) server.zoneOf("mine", "store", Duration.ZERO)).reason();
    }

    /** A slice without endpoints has null in their place. */
    private static String slices(String endpoints) {
        return "{\"kind\": \"EndpointSliceList\", \"items\": [{\"endpoints\": null}, {\"endpoints\": [" + endpoints
                + "]}]}";
    }
}
