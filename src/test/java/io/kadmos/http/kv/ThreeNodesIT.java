package io.kadmos.http.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.http.RunningGateway;
import io.kadmos.testing.FreePorts;

/** Tests a cluster of three nodes in this process, which talk to each other over UDP on loopback. */
final class ThreeNodesIT {

    private static final List<String> NAMES = List.of("alice", "bob", "carol");
    /** Takes many datagrams. */
    private static final String LARGE = "0123456789".repeat(10_000);

    private final List<RunningGateway> nodes = new ArrayList<>();

    @AfterEach
    void stopNodes() {
        nodes.forEach(RunningGateway::close);
    }

    @Test
    void theOtherNodesServeAWriteAfterItsGatewayHasStopped() {
        startCluster();
        assertThat(nodes.getFirst().put("/kv/small", "hello").statusCode()).isEqualTo(201);
        assertThat(nodes.getFirst().put("/kv/large", LARGE).statusCode()).isEqualTo(201);

        nodes.removeFirst().close();

        for (RunningGateway survivor : nodes) {
            assertThat(survivor.get("/kv/small").body()).isEqualTo("hello");
            assertThat(survivor.get("/kv/large").body()).isEqualTo(LARGE);
        }
        assertThat(nodes.getFirst().put("/kv/small", "again").statusCode()).isEqualTo(204);
        assertThat(nodes.getLast().get("/kv/small").body()).isEqualTo("again");
    }

    @Test
    @Tag("long")
    void aKeyedRequestNeedsOnlyTheReplicasOfItsOwnKey() {
        startCluster("--kadmos.replication.factor=1");
        RunningGateway alice = nodes.getFirst();
        List<String> own = IntStream.range(0, 40).mapToObj(i -> "lock-" + i)
                .filter(key -> !alice.get("/cluster/placement?key=" + key).body().matches("(?s).*(bob|carol).*"))
                .toList();

        nodes.removeLast().close();
        nodes.removeLast().close();

        assertThat(own).isNotEmpty().allSatisfy(key -> assertThat(
                alice.send("UNLOCK", "/kv/" + key, "holder", "Idempotency-Key: once").statusCode()).isEqualTo(200));
    }

    private void startCluster(String... settings) {
        List<Integer> ports = NAMES.stream().map(_ -> FreePorts.draw()).toList();
        String seeds = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        for (int i = 0; i < NAMES.size(); i++) {
            Stream<String> own = Stream.of("--kadmos.node.name=" + NAMES.get(i), "--kadmos.peer.port=" + ports.get(i),
                    "--kadmos.peer.seeds=" + seeds, "--kadmos.cluster.initial-members=" + String.join(",", NAMES),
                    "--kadmos.cluster.secret=correct horse battery staple");
            nodes.add(RunningGateway.begin(Stream.concat(own, Stream.of(settings)).toArray(String[]::new)));
        }
        for (RunningGateway node : nodes) {
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> node.management("/actuator/health/readiness").statusCode() == 200);
        }
    }
}
