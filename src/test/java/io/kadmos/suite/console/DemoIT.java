package io.kadmos.suite.console;

import static io.kadmos.suite.console.DemoProcess.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;

import io.kadmos.testing.ManualShell;
import io.kadmos.testing.ManualStep;
import io.kadmos.testing.Tool;
import io.kadmos.testing.load.KeyValueClient.Gateway;
import io.kadmos.testing.load.Load;

/** Runs the demo as users do: its controls, its page of the manual, and 32 nodes with lookups and failures. */
@Tag("long")
@Isolated("replacing nodes of a demo of 32 keeps every core busy")
final class DemoIT {

    private static final int GATEWAYS = 5;
    private static final int NODES = 32;
    private static final int LOOKUPS = 300;
    private static final int KEYS = 20;

    @TempDir
    private Path directory;

    @Test
    void producesTheOutputThatTheReadmeAndThePageOnTheDhtShow() throws IOException {
        Tool.named("jq");
        List<ManualStep> page = ManualStep.of("docs/dht.md");
        assertThat(page).hasSizeGreaterThan(8);
        try (DemoProcess demo = new DemoProcess(directory);
                ManualShell shell = new ManualShell(directory, commands -> Pattern.compile("\\b808\\d\\b")
                        .matcher(commands).replaceAll(port -> "" + demo.port(Integer.parseInt(port.group()))))) {
            shell.run(ManualStep.of("README.md"));
            shell.run(page);
        }
    }

    @Test
    void keepsAGatewayAndAllKeysThroughControlsAndARestart() throws Exception {
        try (DemoProcess demo = new DemoProcess(directory, "--nodes", "5")) {
            System.out.println("Demo of 5 nodes: " + demo.cost());
            for (int i = 0; i < KEYS; i++) {
                assertThat(demo.send(demo.request(1, "/kv/key-" + i).PUT(BodyPublishers.ofString("" + i))).statusCode())
                        .isEqualTo(201);
            }
            assertRejectsInvalidControls(demo);

            demo.control(1, "/node-2/stop");
            demo.control(1, "/node-3/stop");
            assertRejected(demo.post(1, "/demo/nodes/node-4/drain"), 409, "at least 3 other nodes must be running");
            demo.control(1, "/node-4/stop");
            demo.control(1, "/node-5/stop");
            assertRejected(demo.post(1, "/demo/nodes/node-1/stop"), 409, "the last gateway");

            // Nodes must outlive the gateway that has started them.
            demo.control(1, "/node-2/start");
            demo.control(1, "?count=4");
            awaitState(demo, 1, "node-2", "running");
            demo.control(2, "/node-1/stop");
            for (String name : List.of("node-1", "node-3", "node-4", "node-5")) {
                demo.control(2, "/" + name + "/start");
            }
            assertHasAllKeys(demo, 2);

            awaitState(demo, 2, "node-3", "running");
            demo.control(2, "/node-3/drain");
            awaitState(demo, 2, "node-3", "drained");
            eventually().until(() -> !holdsSlots(demo, "node-3") && holdsSlots(demo, "node-9"));
            demo.terminate();
            assertThat(demo.log()).doesNotContain("ERROR", "Exception");
        }
        try (DemoProcess demo = new DemoProcess(directory, "--nodes", "5", "--zones")) {
            assertThat(demo.json(1, "/demo").path("nodes")).hasSize(9);
            assertHasAllKeys(demo, 3);
        }
    }

    private static void assertRejectsInvalidControls(DemoProcess demo) throws IOException, InterruptedException {
        assertRejected(demo.post(1, "/demo/nodes?count=60"), 400, "must not have more than 64");
        assertRejected(demo.post(1, "/demo/nodes?count=0"), 400, "a positive number");
        assertRejected(demo.post(1, "/demo/nodes/node-6/stop"), 404, "a node in /demo");
        assertRejected(demo.post(1, "/demo/nodes/node-2/start"), 409, "must be stopped or drained");
        assertRejected(demo.post(1, "/demo/nodes/node-1/stop"), 409, "such as http://localhost:" + demo.port(8081));
        assertRejected(demo.send(demo.request(1, "/demo/nodes/node-2/stop").header("Origin", "https://example.com")
                .POST(BodyPublishers.noBody())), 403, "cross-origin");
        assertThat(demo.json(1, "/demo").path("nodes").findValuesAsString("state")).hasSize(5).containsOnly("running");
    }

    private static void assertRejected(HttpResponse<String> response, int status, String detail) {
        assertThat(response.body()).contains(detail);
        assertThat(response.statusCode()).isEqualTo(status);
    }

    private static void awaitState(DemoProcess demo, int gateway, String name, String state) {
        eventually().until(() -> demo.node(gateway, "/demo", name).path("state").asString(), state::equals);
    }

    private static void assertHasAllKeys(DemoProcess demo, int gateway) {
        for (int i = 0; i < KEYS; i++) {
            assertThat(demo.json(gateway, "/kv/key-" + i).asInt()).isEqualTo(i);
        }
    }

    /** The two checks share one start of 32 nodes. */
    @Test
    @Tag("extended")
    void findsTheNearestOf32NodesAndStaysLinearizableWhileAThirdAreReplaced() throws Exception {
        try (DemoProcess demo = new DemoProcess(directory, "--nodes", "" + NODES)) {
            System.out.println("Demo of 32 nodes: " + demo.cost());
            assertLookupsFindTheNearestInSeveralHops(demo);
            assertLinearizableWhileNodesAreReplaced(demo);
        }
    }

    private static void assertLookupsFindTheNearestInSeveralHops(DemoProcess demo) throws NoSuchAlgorithmException {
        Map<String, BigInteger> ids = demo.json(1, "/demo").path("nodes").valueStream().collect(Collectors
                .toMap(node -> node.path("name").asString(), node -> new BigInteger(node.path("id").asString(), 16)));
        assertThat(ids).hasSize(NODES);
        eventually().until(() -> IntStream.rangeClosed(1, GATEWAYS)
                .allMatch(gateway -> demo.json(gateway, "/cluster").path("nodes").asInt() == NODES));
        List<Integer> hops = new ArrayList<>();
        int exact = 0;
        for (int i = 0; i < LOOKUPS; i++) {
            String key = "key-" + i;
            BigInteger target = new BigInteger(1, MessageDigest.getInstance("SHA-1").digest(key.getBytes(UTF_8)));
            List<String> nearest = ids.entrySet().stream()
                    .sorted(Comparator.comparing(node -> node.getValue().xor(target))).limit(3).map(Map.Entry::getKey)
                    .toList();
            JsonNode lookup = demo.json(1 + i % GATEWAYS, "/cluster/lookup?key=" + key);
            hops.add(lookup.path("hops").asInt());
            exact += lookup.path("closest").findValuesAsString("name").equals(nearest) ? 1 : 0;
            assertThat(lookup.findParents("distance")).isNotEmpty().allSatisfy(node -> {
                BigInteger distance = target.xor(ids.getOrDefault(node.path("name").asString(), BigInteger.ZERO));
                assertThat(node.path("distance").asString()).isEqualTo("%040x", distance);
                assertThat(node.path("sharedBits").asInt()).isEqualTo(160 - distance.bitLength());
            });
        }
        System.out.println("Lookups by hops: " + hops.stream().collect(Collectors.groupingBy(each -> each,
                Collectors.counting())) + "; " + exact + " of " + LOOKUPS + " found the three nearest nodes");
        assertThat(hops.stream().sorted().toList().get(LOOKUPS / 2)).isGreaterThanOrEqualTo(2);
        assertThat(exact).isGreaterThanOrEqualTo(LOOKUPS * 99 / 100);
    }

    /**
     * Stops every third node, including two of the gateways that the clients use, and adds a node for each. The next
     * node stops as soon as every slot can spare it, often while the slots of the previous one are still moving.
     */
    private static void assertLinearizableWhileNodesAreReplaced(DemoProcess demo) throws Exception {
        List<Gateway> gateways = IntStream.rangeClosed(1, GATEWAYS)
                .<Gateway>mapToObj(gateway -> path -> demo.request(gateway, path)).toList();
        List<String> victims = IntStream.iterate(2, number -> number <= NODES, number -> number + 3)
                .mapToObj(number -> "node-" + number).toList();
        assertThat(victims).hasSize(11).allMatch(name -> holdsSlots(demo, name));
        try (Load load = new Load(() -> gateways, "churn/")) {
            load.start();
            for (String name : victims) {
                eventually().until(() -> demo.json(1, "/cluster/stop-check?node=" + name).path("safe").asBoolean());
                demo.control(1, "/" + name + "/stop");
                demo.control(1, "?count=1");
                int writes = load.acknowledgedWrites();
                eventually().until(() -> load.acknowledgedWrites() > writes
                        && !demo.node(1, "/cluster/nodes", name).path("state").asString("").equals("active"));
            }
            eventually().untilAsserted(() -> {
                JsonNode slots = demo.json(1, "/cluster").path("slots");
                assertThat(victims).as("stopped nodes, with the slots %s", slots)
                        .noneMatch(name -> holdsSlots(demo, name));
                assertThat(slots.path("underReplicated").asInt()).as("under-replicated of %s", slots).isZero();
            });
            load.stop();
            assertThat(load.lost()).isEmpty();
            assertThat(load.history().violations()).isEmpty();
            System.out.println("While 11 of 32 nodes were replaced: " + load.history().size() + " attempts, "
                    + load.acknowledgedWrites() + " acknowledged writes, without a result: " + load.unanswered());
        }
    }

    private static boolean holdsSlots(DemoProcess demo, String name) {
        return demo.node(1, "/cluster/nodes", name).path("slots").asInt(0) > 0;
    }
}
