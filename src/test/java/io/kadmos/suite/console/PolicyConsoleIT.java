package io.kadmos.suite.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.Request;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.FilePayload;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

import io.kadmos.http.RunningGateway;
import io.kadmos.testing.Browser;
import io.kadmos.testing.HostNetwork;

/** Tests the console's usage bars and history in a real browser. */
@ResourceLock(value = HostNetwork.LOCK, mode = ResourceAccessMode.READ)
@Tag("long")
final class PolicyConsoleIT {

    private static final Set<String> REPEATED = Set.of("idempotency-key", "if-none-match", "destination");

    @RegisterExtension
    @AutoClose
    private final Browser browser = Browser.start();

    @Test
    void showsUsageAndRevertsADeletedKey(@TempDir Path directory) throws IOException {
        Path policies = Files.writeString(directory.resolve("policies.yaml"),
                "policies: [{prefix: <b>/, quota: 1MB}, {prefix: tofu/, history: {prefix: old/, keep: 1d}}]");
        try (RunningGateway node = RunningGateway.start("--kadmos.policies.file=" + policies,
                "--kadmos.replication.factor=1")) {
            node.put("/kv/%3Cb%3E/a", "a".repeat(500_000));
            node.put("/kv/tofu/a%20&%20b", "the state");
            node.send("DELETE", "/kv/tofu/a%20&%20b", "");
            String console = "http://127.0.0.1:" + node.port("local.server.port") + "/console/";
            Page page = browser.open(1360, 900, ColorScheme.LIGHT);

            page.navigate(console + "cluster.html");
            assertThat(page.locator("#usage tr:has-text('<b>/') .measure")).hasText("48%");
            Browser.assertLegible(page, "console-usage");

            // A single node has no peers, so the responses of a larger cluster stand in.
            page.route("**/cluster/usage", route -> route.fulfill(new Route.FulfillOptions()
                    .setContentType("application/json").setBody("{\"prefixes\":[],\"differingNodes\":[\"bob\"]}")));
            page.reload();
            assertThat(page.locator("#health h2")).hasText("Policies differ");
            page.unrouteAll();

            page.navigate(console + "keys.html");
            page.locator("#open-name").fill("tofu/a & b");
            page.locator("#open-key button").click();
            page.locator("#versions").getByText("Revert").click();
            Browser.confirm(page);
            assertThat(page.locator("#value")).hasValue("the state");
            Browser.assertLegible(page, "console-history");
        }
    }

    @Test
    void revertsOnlyTheValueThatTheUserHasSeenAndNoLock(@TempDir Path directory) throws IOException {
        try (RunningGateway node = startWithHistory(directory)) {
            List.of("first", "second").forEach(value -> node.put("/kv/tofu/a", value));
            Page page = openKey(node, "tofu/a");
            page.locator("#versions").getByText("Revert").click();
            node.put("/kv/tofu/a", "newer");
            Browser.confirm(page);
            assertThat(page.locator("#outcome")).containsText("Nothing was reverted");
            assertThat(page.locator("#value")).hasValue("newer");

            node.send("DELETE", "/kv/tofu/a", "");
            page.reload();
            page.locator("#versions").getByText("Revert").first().click();
            node.send("LOCK", "/kv/tofu/a?ttl=1h", "holder");
            Browser.confirm(page);
            assertThat(page.locator("#history-note")).containsText("is a lock");
            assertThat(page.locator("#versions").getByText("Revert")).hasCount(0);
            assertEquals("holder", node.get("/kv/tofu/a").body());
        }
    }

    @Test
    void reachesEveryVersionAndRevertsFromItsViewDespiteALostResponse(@TempDir Path directory) throws IOException {
        try (RunningGateway node = startWithHistory(directory)) {
            IntStream.range(0, 60).forEach(i -> node.put("/kv/tofu/a", "value " + i));
            Page page = openKey(node, "tofu/a");
            page.getByText("View").first().click();
            assertThat(page.locator("#value")).hasValue("value 58");
            page.getByText("Back to the key").click();
            page.getByText("Show older values (9 more)").click();
            page.locator("#versions").getByText("View").last().click();
            assertThat(page.locator("#value")).hasValue("value 0");
            Browser.assertLegible(page, "console-history-view");
            page.route(Pattern.compile("replaces="), route -> {
                route.fetch();
                route.abort();
            }, new Page.RouteOptions().setTimes(1));

            for (String outcome : List.of("may have been applied", "Reverted.")) {
                page.locator("#versions").getByText("Revert").click();
                Browser.confirm(page);
                assertThat(page.locator("#outcome")).containsText(outcome);
            }

            assertThat(page.locator("#chosen")).hasText("tofu/a");
            assertThat(page.locator("#value")).hasValue("value 0");
        }
    }

    @Test
    void aCancelledUploadMayHaveBeenAppliedAndIsRepeatedOnce(@TempDir Path directory) throws IOException {
        try (RunningGateway node = startWithHistory(directory)) {
            Page page = openKey(node, "tofu/a");
            List<Route> held = new ArrayList<>();
            page.route("**/kv/tofu/a", route -> {
                if (held.isEmpty()) {
                    route.fetch();
                    held.add(route);
                } else {
                    route.resume();
                }
            });
            page.locator("#upload").click();
            page.locator("#upload-file").setInputFiles(new FilePayload("a", "text/plain", new byte[0]));
            page.locator("#upload-start").click();
            page.waitForCondition(() -> !held.isEmpty());

            page.locator("#upload-state button").click();
            assertThat(page.locator("#upload-state p")).containsText("may have been applied");
            page.locator("#upload-start").click();

            assertThat(page.locator("#upload-state p")).containsText("Uploaded");
            assertFalse(node.get("/kv/?prefix=old/").body().contains("old/a/"));
        }
    }

    private static RunningGateway startWithHistory(Path directory) throws IOException {
        Path policies = Files.writeString(directory.resolve("policies.yaml"),
                "policies: [{prefix: tofu/, history: {prefix: old/, keep: 1d}}]");
        return RunningGateway.start("--kadmos.policies.file=" + policies, "--kadmos.replication.factor=1");
    }

    private Page openKey(RunningGateway node, String key) {
        Page page = browser.open(1360, 900, ColorScheme.LIGHT);
        page.navigate("http://127.0.0.1:" + node.port("local.server.port") + "/console/keys.html?key=" + key);
        return page;
    }

    /** A browser repeats a request whose connection breaks, and the first copy may arrive later. */
    @Test
    void aDelayedCopyOfAWriteBringsBackNoDeletedKey(@TempDir Path directory) throws IOException {
        try (RunningGateway node = startWithHistory(directory)) {
            String keys = "http://127.0.0.1:" + node.port("local.server.port") + "/console/keys.html";
            Page page = browser.open(1360, 900, ColorScheme.LIGHT);
            page.navigate(keys);
            page.locator("#create").click();
            page.locator("#name").fill("tofu/a");
            page.locator("#value").fill("first");
            Request creation = page.waitForRequest(it -> it.method().equals("PUT"), page.locator("#save")::click);
            assertThat(page.locator("#outcome")).hasText("Saved.");
            node.put("/kv/tofu/a", "second");
            page.reload();
            page.locator("#versions").getByText("Revert").click();
            Request revert = page.waitForRequest(it -> it.method().equals("COPY"), () -> Browser.confirm(page));
            assertThat(page.locator("#value")).hasValue("first");
            node.send("DELETE", "/kv/tofu/a", "");

            for (Request copy : List.of(creation, revert)) {
                String[] headers = copy.headers().entrySet().stream().filter(each -> REPEATED.contains(each.getKey()))
                        .map(each -> each.getKey() + ": " + each.getValue()).toArray(String[]::new);
                var response = node.send(copy.method(), URI.create(copy.url()).getRawPath(), "", headers);
                assertEquals(2, response.statusCode() / 100, response.body());
            }

            assertEquals(404, node.get("/kv/tofu/a").statusCode());
        }
    }
}
