package io.kadmos.suite.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import io.kadmos.testing.Browser;
import io.kadmos.testing.HostNetwork;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;

/** Tests the DHT and Cluster pages in a real browser. The tests share one demo, which grows from 5 to 20 nodes. */
@ResourceLock(value = HostNetwork.LOCK, mode = ResourceAccessMode.READ)
@Order(1)
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ConsoleIT {

    private static final String KEY = "greeting";

    @RegisterExtension
    @AutoClose
    private static final Browser BROWSER = Browser.start();
    @TempDir
    private static Path directory;
    @AutoClose
    private static DemoProcess demo;
    private static String console;
    @AutoClose
    private final Page page = BROWSER.open(1360, 900, ColorScheme.LIGHT);

    @BeforeAll
    static void startDemo() throws IOException {
        demo = new DemoProcess(directory, "--nodes=5");
        console = "http://127.0.0.1:" + demo.port(8080) + "/console/";
    }

    @AfterEach
    void verifyThePages() {
        BROWSER.assertCleanAndOffline();
    }

    @Test
    @Order(1)
    void explainsAKeyLegiblyWithFiveNodes() {
        page.navigate(console + "..");
        assertThat(page.locator("#health")).hasText("Healthy");
        assertThat(page).hasURL(console);
        assertThat(page.locator("#hash")).containsText("a0f7e779f9247566c84036f07f7bdf4a40a869bd");
        assertThat(page.locator("#panel")).containsText("The nearest 3 nodes store the key.");
        assertReplicasAreTheNearest();
        assertEveryTopicIsLegible(5, "5-nodes");
    }

    @Test
    @Order(2)
    void isUsableByKeyboardAndKeepsItsTheme() {
        page.navigate(console + "#users/42");
        assertThat(page.locator("#key")).hasValue("users/42");
        page.locator("#tab-replicas").press("ArrowRight");
        assertThat(page.locator("#tab-lookup")).isFocused();
        page.locator("#forward").press("Enter");
        assertThat(page.locator(".stage[aria-current] strong")).hasText("Hop 1");
        assertThat(page.locator("#forward")).isFocused();
        page.locator("#tab-lookup").press("ArrowRight");
        page.locator("#owner").press("ArrowDown");
        assertThat(page.locator("#circle .node.origin text")).hasText("2");
        assertThat(page.locator("#owner")).isFocused();

        String background = "getComputedStyle(document.body).backgroundColor";
        Object light = page.evaluate(background);
        page.locator("#theme").press("Enter");
        page.locator("#theme").press("Enter");
        page.navigate(console + "cluster.html");
        assertThat(page.locator("#theme")).hasText("Theme: dark");
        assertThat(page.evaluate(background)).isNotEqualTo(light);
        assertThat(page.locator("#nodes tbody tr")).hasCount(5);
        Browser.assertLegible(page, "console-cluster");
        page.setViewportSize(400, 800);
        Browser.assertLegible(page, "console-cluster-phone");
    }

    @Test
    @Order(3)
    void showsAKeyMoveWhenItsReplicaStopsStartsAndDrains() {
        page.navigate(console + "#" + KEY);
        assertReplicasAreTheNearest();
        Locator stop = page.locator("[data-role=replica] button:text('Stop')").first();
        String name = Objects.requireNonNull(stop.getAttribute("aria-label")).substring("Stop ".length());
        stop.click();
        assertThat(page.locator("#circle .node.down")).hasCount(1);
        assertThat(page.locator(".move")).containsText("has just replaced " + name);
        assertThat(page.locator("#circle .link.moved")).hasCount(1);
        assertThat(page.locator(".skip-reason")).hasText(name + " is nearer, but it is stopped.");
        Browser.assertLegible(page, "console-moved");

        page.getByLabel("Start " + name).click();
        assertThat(page.locator(".move")).containsText(name + " has just replaced");
        assertReplicasAreTheNearest();

        page.navigate(console + "cluster.html");
        Locator row = page.locator("#nodes tr:has-text('" + name + "')");
        page.getByLabel("Drain " + name).click();
        assertThat(row.locator(".pill")).hasText("drained");
        assertThat(row.locator(".measure")).hasText("0");
        page.getByLabel("Start " + name).click();
        page.locator("#add-node").click();
        assertThat(page.locator("#nodes .pill.good")).hasCount(6);
        assertThat(page.locator("#nodes .measure").last()).not().hasText("0");
        assertThat(page.locator("#journal")).containsText("node-6 is active");
    }

    @Test
    @Order(4)
    void stepsThroughALookupOfSeveralHops() throws Exception {
        demo.control(1, "?count=" + (20 - get("/demo").get("nodes").size()));
        DemoProcess.eventually().until(() -> get("/cluster").get("settled").asBoolean()
                && get("/cluster/nodes").findValuesAsString("state").equals(Collections.nCopies(20, "active")));
        page.navigate(console + "#" + KEY);
        assertReplicasAreTheNearest();

        JsonNode lookup = lookUpAKeyOfSeveralHops();
        assertThat(page.locator("#panel h2")).containsText(lookup.get("requests") + " requests");
        for (int hop = 1; hop <= lookup.get("hops").asInt(); hop++) {
            int current = hop;
            page.locator("#forward").click();
            assertThat(page.locator("#requests tbody th .named")).hasText(lookup.get("steps").valueStream()
                    .filter(step -> step.get("hop").asInt() == current).map(step -> badge(step.get("asked")))
                    .toArray(String[]::new));
        }
        page.locator("#forward").click();
        assertThat(page.locator("#stage .named"))
                .hasText(lookup.get("closest").valueStream().map(ConsoleIT::badge).toArray(String[]::new));
        assertThat(page.locator("button.stage > :nth-child(3)").allTextContents().stream().map(Integer::valueOf))
                .isSorted().endsWith(lookup.at("/closest/0/sharedBits").asInt());

        page.locator("#circle .node:has(text:text-is('14'))").click();
        assertThat(page.locator("#panel")).containsText("node-14 halves");
        assertThat(page.locator("#panel")).containsText("knows few of the distant nodes");
        JsonNode table = get("/cluster/routing-table?node=" + page.locator("#owner").inputValue());
        assertThat(page.locator("#buckets tbody tr")).hasCount(table.get("buckets").size());
        assertThat(page.locator("#buckets tbody tr").first()).containsText("1/2");
    }

    /** Two cores cannot run 64 nodes beside other tests, so the test adds nodes to the list that the page receives. */
    @ParameterizedTest
    @ValueSource(strings = {"", "a0f"})
    @Order(5)
    void isLegibleWith64NodesWhoseIdsBeginWith(String prefix) {
        JsonNode view = get("/cluster/nodes");
        Random random = new Random(1);
        for (int number = view.get("nodes").size() + 1; number <= 64; number++) {
            String id = prefix + "%040x".formatted(new BigInteger(160, random)).substring(prefix.length());
            ObjectNode node = (ObjectNode) view.at("/nodes/0").deepCopy();
            view.withArray("nodes").add(node.put("name", "node-" + number).put("id", id).put("self", false));
        }
        page.route("**/cluster/nodes", route -> route.fulfill(new Route.FulfillOptions().setBody(view.toString())));
        page.navigate(console + "#" + KEY);
        assertEveryTopicIsLegible(64, "64-nodes" + prefix);
    }

    @Test
    @Order(6)
    void growsToTheSuggestedSizeAndShowsARefusal() {
        JsonNode state = get("/demo");
        int missing = state.get("suggestedNodes").asInt() - state.get("nodes").size();
        page.route(Pattern.compile("/demo/nodes\\?count=" + missing + "$"), route -> route
                .fulfill(new Route.FulfillOptions().setStatus(409).setBody("{\"detail\":\"a port is in use\"}")));
        page.navigate(console);
        page.locator("#grow").click();
        assertThat(page.locator("#demo .bad")).hasText("A port is in use.");
    }

    @Test
    @Order(7)
    void saysThatThePictureIsOldWhenTheNodeIsGone() {
        page.navigate(console);
        assertThat(page.locator("#ranking")).isVisible();
        page.route("**/cluster", route -> route.fulfill(new Route.FulfillOptions().setStatus(502)));
        assertThat(page.locator("#problem")).containsText("may be out of date");
        Browser.assertLegible(page, "console-stale");
        page.unrouteAll();
        assertThat(page.locator("#problem")).isEmpty();
    }

    @Test
    @Order(8)
    void labelsEachBucketAlikeInTheCircleAndTheTable() {
        page.navigate(console + "?topic=buckets");
        assertThat(page.locator("#buckets")).isVisible();
        assertThat(page.locator("#circle .region-label").first()).isVisible();
        List<String> labels = page.locator("#buckets .region-label").allTextContents();
        assertThat(labels).startsWith("A").doesNotHaveDuplicates().hasSize(page.locator("#circle .region").count());
        assertThat(page.locator("#circle .region-label text").allTextContents())
                .containsExactlyInAnyOrderElementsOf(labels);
        Browser.assertLegible(page, "console-bucket-labels");
    }

    @Test
    @Order(9)
    void explainsTheLostMajorityWhenTwoReplicasStop() {
        page.navigate(console + "#" + KEY);
        assertReplicasAreTheNearest();
        List<String> names = page.locator("[data-role=replica] button:text('Stop')").all().stream().limit(2)
                .map(stop -> Objects.requireNonNull(stop.getAttribute("aria-label")).substring("Stop ".length()))
                .toList();
        // Both stop within one click, so that a slow browser cannot leave the cluster time to replace the first.
        page.route("**/stop", route -> {
            names.forEach(name -> assertThatNoException().isThrownBy(() -> demo.control(1, "/" + name + "/stop")));
            route.fulfill(new Route.FulfillOptions().setBody(get("/demo").toString()));
        });
        page.getByLabel("Stop " + names.getFirst(), new Page.GetByLabelOptions().setExact(true)).click();
        assertThat(page.locator("#demo p")).containsText("lost the majority");
        assertThat(page.locator("#demo p")).not().containsText("rebuild its copies");
        page.reload();
        Locator notice = page.locator("#majority");
        assertThat(notice).containsText("1 of 3");
        names.forEach(name -> assertThat(notice).containsText(name));
        assertThat(page.locator("#panel")).not().containsText("take over");
        Browser.assertLegible(page, "console-lost-majority");

        page.locator("[data-role=replica] button:text('Start')").first().click();
        assertThat(notice).hasCount(0);
        assertThat(page.locator("#health")).not().hasText("Keys are unavailable");
        assertThat(page.locator("#demo p")).not().containsText("lost the majority");
    }

    @Test
    @Order(10)
    void isRedWhileKeysAreUnavailable() throws Exception {
        demo.close();
        try (ProcessCluster cluster = new ProcessCluster(directory, List.of("node-1", "node-2"))) {
            ProcessNode first = cluster.addInitialMember("node-1", ProcessCluster.SECRET);
            first.start();
            first.await("forming");
            page.navigate("http://" + first.address() + "/console/cluster.html");
            assertThat(page.locator("#health .bad")).containsText("not in a cluster yet");

            ProcessNode second = cluster.addInitialMember("node-2", ProcessCluster.SECRET);
            second.start();
            second.awaitReady();
            page.navigate("http://" + first.address() + "/console/?topic=buckets");
            assertThat(page.locator("#panel")).containsText("room for every node: 1 of 1 other node");
            page.navigate("http://" + first.address() + "/console/cluster.html");
            assertThat(page.locator("#health .warn")).containsText("Copies are missing");
            Locator roundTrip = page.locator("#nodes tr:has-text('node-2') .number").last();
            assertThat(roundTrip).containsText(" ms");

            second.kill();
            assertThat(page.locator("#health .bad")).containsText("Keys are unavailable");
            assertThat(page.locator("#health")).containsText("0 of 4,096");
            assertThat(page.locator("#journal")).containsText("node-2 is suspect");
            assertThat(roundTrip).isEmpty();
            assertThat(page.locator("main button")).hasCount(0);
            Browser.picture(page, "console-no-quorum");
            page.navigate("about:blank");
        }
    }

    /** Compares the page with distances that the test computes from the IDs. */
    private void assertReplicasAreTheNearest() {
        BigInteger key = new BigInteger(get("/cluster/placement?key=" + KEY).get("id").asString(), 16);
        Map<String, BigInteger> distances = new HashMap<>();
        get("/cluster/nodes").get("nodes")
                .forEach(node -> distances.put(badge(node), new BigInteger(node.get("id").asString(), 16).xor(key)));
        List<Map.Entry<String, BigInteger>> nearest = distances.entrySet().stream()
                .sorted(Map.Entry.comparingByValue()).limit(3).toList();
        assertThat(page.locator("[data-role=replica] .named"))
                .hasText(nearest.stream().map(Map.Entry::getKey).toArray(String[]::new));
        assertThat(page.locator("[data-role=replica] .number"))
                .hasText(nearest.stream().map(each -> "" + (160 - each.getValue().bitLength())).toArray(String[]::new));
    }

    /** Tries keys in the page, and returns the response that the page shows. */
    private JsonNode lookUpAKeyOfSeveralHops() {
        for (int i = 0; i < 20; i++) {
            String url = console + "?topic=lookup#users/" + i;
            page.navigate("about:blank");
            JsonNode lookup = new JsonMapper()
                    .readTree(page.waitForResponse("**/cluster/lookup?key=*", () -> page.navigate(url)).text());
            if (lookup.path("hops").asInt(0) >= 2) {
                return lookup;
            }
        }
        throw new AssertionError("no lookup takes two hops");
    }

    private void assertEveryTopicIsLegible(int nodes, String name) {
        for (int width : List.of(1360, 400)) {
            page.setViewportSize(width, 900);
            for (String topic : List.of("replicas", "lookup", "buckets", "read")) {
                page.locator("#tab-" + topic).click();
                page.locator("#panel[aria-busy=false]:has(table, #stage)").waitFor();
                if (topic.equals("lookup")) {
                    page.locator(".stage").last().click();
                }
                assertThat(page.locator("#circle .node")).hasCount(nodes);
                assertThat(page.locator("#tree .node")).hasCount(nodes);
                Browser.assertLegible(page, "console-%s-%s-%d".formatted(topic, name, width));
            }
        }
    }

    /** The text of a node's badge and name. */
    private static String badge(JsonNode node) {
        String name = node.get("name").asString();
        return name.substring("node-".length()) + name;
    }

    private static JsonNode get(String path) {
        return demo.json(1, path);
    }
}
