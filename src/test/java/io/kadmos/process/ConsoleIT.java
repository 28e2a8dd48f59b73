package io.kadmos.process;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.SelectOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

import io.kadmos.container.HostNetwork;

/** Tests the console in a real browser against five node processes. */
@ResourceLock(HostNetwork.LOCK)
@Order(HostNetwork.FIRST_TURN - 1)
@Tag("long")
final class ConsoleIT {

    private static final List<String> NAMES = List.of("node-1", "node-2", "node-3", "node-4", "node-5");
    private static final double TIMEOUT_MILLIS = 30_000;

    /** Chromium's message for an error response that the test provoked. */
    private static final String REFUSED = "Failed to load resource: the server responded with a status of 40";

    /** Chromium's message for a script that the response's content security policy blocks. */
    private static final String BLOCKED = "Blocked script execution in ";
    /** An HTML value whose script, if it ran, would write a key as the console does and change the page title. */
    private static final String TRAP = """
            <!doctype html><title>did not run</title><body onload="document.title = 'ran'">
            <script>document.title = 'ran'; fetch('/kv/trapped', { method: 'PUT', body: 'x' });</script>
            """;

    /**
     * Writes 62 keys in one request; one has HTML as its name and value. Retries until all are written, which may be
     * necessary on a busy machine.
     */
    private static final String SHOP = """
            async () => {
              const lines = [
                { put: 'shop/<b>bold', text: `<img src=x onerror="document.title = 'ran'">`, contentType: 'text/html' },
                { put: 'shop/name', text: 'Ada & Sons' },
                ...Array.from({ length: 60 }, (_, i) => ({ put: `shop/orders/${100 + i}`, text: 'an order' })),
              ];
              const batch = { method: 'POST', headers: { 'Content-Type': 'application/x-ndjson' },
                body: lines.map(line => JSON.stringify(line) + '\\n').join('') };
              let written = 0;
              while (written < lines.length) {
                const answers = await (await fetch('/kv/', batch)).text();
                written = answers.split('"status":20').length - 1;
              }
            }
            """;

    private static final String TOKENS = """
            tokens:
              - name: operator
                sha256: ac90208e65ca394da5801030b895c631689ae9b24bd1f302ec5acce041bfe130
                rules:
                  - prefix: ""
                    allow: [read, write, delete, admin]
            """;

    @RegisterExtension
    @AutoClose
    private final Browser browser = Browser.start();

    @TempDir
    private Path directory;

    @Test
    void showsTheClusterFollowsItAndChangesAValue() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, NAMES, ProcessCluster.LONG_DEADLINE)) {
            cluster.form();
            Page page = browser.open(1360, 900, ColorScheme.LIGHT);
            page.setDefaultTimeout(TIMEOUT_MILLIS);
            PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MILLIS);
            page.navigate("http://" + cluster.node("node-1").address() + "/");

            drawsFiveNodes(page);
            writesReadsAndDeletesAValue(page);
            watchesALookup(page);
            explainsARead(page);
            runsNoStoredScript(page, cluster);
            findsAndFollowsKeys(cluster);
            uploadsAndDownloadsALargeFile(cluster);
            recoversFromAnExpiredEventId(cluster);
            showsTheRoutingTableOfAnotherNode(page);
            followsANodeThatDiesAndReturns(page, cluster);
            isUsableByKeyboard(page);
            isUsableInTheDarkAndOnAPhone(cluster);

            assertThat(browser.complaints()).filteredOn(each -> !each.startsWith(REFUSED))
                    .allMatch(each -> each.startsWith(BLOCKED));
            assertThat(browser.requests()).allMatch(url -> url.startsWith("http://127.0.0.1:"));
        }
    }

    @Test
    void isRedWhileKeysAreUnavailable() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, NAMES.subList(0, 2))) {
            ProcessNode first = cluster.addInitialMember("node-1", ProcessCluster.SECRET);
            first.start();
            first.await("forming");
            Page page = browser.open(1360, 900, ColorScheme.LIGHT);
            PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MILLIS);
            page.navigate("http://" + first.address() + "/");
            assertThat(page.locator("#health.bad")).hasText("keys unavailable: not in a cluster yet");

            ProcessNode second = cluster.addInitialMember("node-2", ProcessCluster.SECRET);
            second.start();
            second.awaitReady();
            assertThat(page.locator("#health.warn")).containsText("under-replicated");

            second.kill();
            assertThat(page.locator("#health.bad")).hasText("keys unavailable: 4096 slots without a quorum");
            assertThat(page.locator("#face")).containsText(Pattern.compile("0 / 4096\\s*slots are available"));
            Browser.picture(page, "console-no-quorum");
        }
    }

    @Test
    void asksForATokenAndTriesTheInterfaceWithIt() throws Exception {
        Path tokens = Files.writeString(directory.resolve("tokens.yml"), TOKENS);
        try (ProcessCluster cluster = new ProcessCluster(directory, List.of("alone"), ProcessCluster.LONG_DEADLINE,
                "--kadmos.replication.factor=1",
                "--kadmos.http.auth.mode=token", "--kadmos.http.auth.tokens-file=" + tokens)) {
            cluster.form();
            Page page = browser.open(1360, 900, ColorScheme.LIGHT);
            page.setDefaultTimeout(TIMEOUT_MILLIS);
            PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MILLIS);
            String address = "http://" + cluster.node("alone").address();

            page.navigate(address + "/console/");
            assertThat(page.locator("#access")).isVisible();
            assertThat(page.locator("#token")).isFocused();
            assertThat(page.locator("main")).isHidden();
            Browser.picture(page, "console-token");
            page.locator("#token").fill("wrong");
            page.keyboard().press("Enter");
            assertThat(page.locator("#access")).containsText("does not accept");
            page.locator("#token").fill("operators-token");
            page.keyboard().press("Enter");
            assertThat(page.locator("#health")).hasText("healthy");
            assertThat(page.locator("#access")).isHidden();
            assertThat(page.locator("#journal li").first()).containsText("connected to the event stream");

            page.navigate(address + "/console/keys.html");
            assertThat(page.locator("#list-note")).hasText("page 1: no keys");
            page.locator("#follow-list").click();
            assertThat(page.locator("#follow-state")).hasText("live");

            page.navigate(address + "/console/api.html");
            Locator put = page.locator("details").filter(new Locator.FilterOptions().setHasText("Write a value"));
            put.locator("summary").click();
            put.locator("input[required]").fill("greeting");
            put.locator("textarea").fill("hello");
            put.getByText("Send").click();
            assertThat(put.locator("pre")).containsText("PUT /kv/greeting\n201");
            assertThat(browser.complaints()).filteredOn(each -> !each.startsWith(REFUSED)).isEmpty();
            assertThat(browser.requests()).allMatch(url -> url.startsWith("http://127.0.0.1:"));
        }
    }

    private static void drawsFiveNodes(Page page) {
        assertThat(page).hasURL(Pattern.compile(".*/console/$"));
        assertThat(page.locator("#face g.node.active")).hasCount(NAMES.size());
        assertThat(page.locator("#health")).hasText("healthy");
        for (String name : NAMES) {
            assertThat(page.locator("#face .name").filter(new Locator.FilterOptions().setHasText(name))).hasCount(1);
        }
        assertThat(page.locator("#nodes tbody tr")).hasCount(NAMES.size());
        assertThat(page.locator(".centre-big")).hasText("4096 / 4096");
    }

    private static void writesReadsAndDeletesAValue(Page page) {
        page.locator("#key").fill("users/42/name");
        assertThat(page.locator("#placement tbody tr")).hasCount(3);
        assertThat(page.locator("#placement tbody tr td:last-child")).hasText(
                new String[]{"none", "none", "none"});
        page.locator("#value").fill("Ada");
        page.locator("#put").click();
        assertThat(page.locator("#answer")).containsText("PUT 201");
        assertThat(page.locator("#placement tbody tr td:last-child").first()).not().hasText("none");
        page.locator("#value").fill("");
        page.locator("#get").click();
        assertThat(page.locator("#answer")).containsText("GET 200");
        assertThat(page.locator("#value")).hasValue("Ada");
        page.locator("#ttl").fill("nonsense");
        page.locator("#put").click();
        assertThat(page.locator("#answer")).containsText("PUT 400");
        page.locator("#ttl").fill("");
        page.locator("#delete").click();
        assertThat(page.locator("#answer")).containsText("DELETE 204");
        page.locator("#get").click();
        assertThat(page.locator("#answer")).containsText("GET 404");
        page.locator("#value").fill("Ada");
        page.locator("#put").click();
        assertThat(page.locator("#answer")).containsText("PUT 201");
    }

    private static void watchesALookup(Page page) {
        page.locator("#lookup").click();
        assertThat(page.locator("#trace .steps li.shown")).hasCount(NAMES.size() - 1);
        assertThat(page.locator("#face .question")).hasCount(NAMES.size() - 1);
        assertThat(page.locator("#trace .hint")).containsText("4 requests, 1 hop");
        assertThat(page.locator("#face .ripple")).hasCount(3);
        page.waitForTimeout(1_000); // for the screenshot: let the last line finish drawing
        Browser.picture(page, "console-lookup");
    }

    private static void explainsARead(Page page) {
        page.locator("#explain").click();
        assertThat(page.locator("#trace .hint")).containsText("found in");
        assertThat(page.locator("#trace .steps li.shown").first()).containsText("query");
    }

    private static void showsTheRoutingTableOfAnotherNode(Page page) {
        assertThat(page.locator("#buckets .contact")).hasCount(NAMES.size() - 1);
        page.locator("#routing-node").selectOption(new SelectOption()
                .setLabel("node-3"));
        assertThat(page.locator("#routing-note")).containsText("4 contacts");
        assertThat(page.locator("#buckets .contact").filter(new Locator.FilterOptions().setHasText("node-1")))
                .hasCount(1);
        assertThat(page.locator("#buckets .contact").filter(new Locator.FilterOptions().setHasText("node-3")))
                .hasCount(0);
    }

    private static void followsANodeThatDiesAndReturns(Page page, ProcessCluster cluster) throws Exception {
        cluster.node("node-4").kill();
        assertThat(page.locator("#face g.node.suspect")).hasAttribute("aria-label", Pattern.compile("node-4.*"));
        assertThat(page.locator("#health")).containsText("under-replicated");
        assertThat(page.locator("#journal li").filter(new Locator.FilterOptions().setHasText("node-4 is suspect")))
                .hasCount(1);
        assertThat(page.locator("#placement tbody tr")
                .filter(new Locator.FilterOptions().setHasText("node-4"))
                .filter(new Locator.FilterOptions().setHasNotText("suspect"))).hasCount(0);
        Browser.picture(page, "console-node-down");
        cluster.node("node-4").start();
        cluster.node("node-4").awaitReady();
        assertThat(page.locator("#face g.node.active")).hasCount(NAMES.size());
        assertThat(page.locator("#health")).hasText("healthy");
        assertThat(page.locator("#journal li").filter(new Locator.FilterOptions().setHasText("node-4 is active"))
                .first()).isVisible();
    }

    private void runsNoStoredScript(Page page, ProcessCluster cluster) {
        page.evaluate("body => fetch('/kv/trap', { method: 'PUT', headers: { 'Content-Type': 'text/html' }, body })",
                TRAP);
        Page trap = browser.open(800, 600, ColorScheme.LIGHT);
        trap.navigate("http://" + cluster.node("node-1").address() + "/kv/trap");
        trap.waitForLoadState();
        assertThat(trap).hasTitle("did not run");
        assertThat(browser.complaints()).anyMatch(each -> each.startsWith(BLOCKED));
        assertThat(page.evaluate("fetch('/kv/trapped').then(answer => answer.status)")).isEqualTo(404);
        trap.close();
    }

    private void findsAndFollowsKeys(ProcessCluster cluster) {
        Page page = browser.open(1360, 900, ColorScheme.LIGHT);
        page.navigate("http://" + cluster.node("node-2").address() + "/console/keys.html");
        page.evaluate(SHOP);
        Locator entries = page.locator("#list tbody tr");
        page.locator("#prefix").fill("shop/o");
        assertThat(entries).hasText(new String[]{"orders/"});
        page.locator("#list a").click();
        assertThat(page.locator("#list-note")).hasText("page 1: 50 keys");
        page.locator("#next").click();
        assertThat(page.locator("#list-note")).hasText("page 2: 10 keys");
        assertThat(page.locator("#next")).isDisabled();
        page.locator("#trail a").nth(1).click();
        assertThat(entries).hasCount(3);

        page.locator("#follow-list").click();
        assertThat(page.locator("#follow-state")).hasText("live");
        page.locator("#list button").first().click();
        assertThat(page.locator("#chosen-value")).hasText("<img src=x onerror=\"document.title = 'ran'\">");
        Locator changes = page.locator("#journal li");
        page.evaluate("fetch('/kv/shop/<b>bold', { method: 'PUT', body: 'changed' })");
        assertThat(changes.first()).containsText("put shop/<b>bold 7 B");
        assertThat(page.locator("#chosen-value")).hasText("changed");
        page.evaluate("fetch('/kv/shop/name', { method: 'DELETE' })");
        assertThat(changes.first()).containsText("delete shop/name");
        assertThat(entries).hasCount(2);
        assertThat(page).hasTitle("Keys · Kadmos");
        Browser.picture(page, "console-keys");
        page.close();
    }

    private void uploadsAndDownloadsALargeFile(ProcessCluster cluster) throws IOException {
        byte[] content = new byte[8 << 20];
        new Random(1).nextBytes(content);
        Path file = Files.write(directory.resolve("large.bin"), content);
        Page page = browser.open(1360, 900, ColorScheme.LIGHT);
        page.navigate("http://" + cluster.node("node-2").address() + "/console/keys.html#files/");
        page.locator("#upload-file").setInputFiles(file);
        page.locator("#upload button").click();
        assertThat(page.locator("#upload-state p")).hasText("uploaded files/large.bin, 8.0 MiB");
        assertThat(page.locator("#upload-state progress")).hasAttribute("value", "1");
        page.locator("#upload button").click();
        assertThat(page.locator("#upload-state p")).containsText("the key exists");

        page.locator("#list button").first().click();
        assertThat(page.locator("#chosen-value")).containsText("This value is large");
        assertThat(page.waitForDownload(page.locator("#download")::click).path()).hasSameBinaryContentAs(file);
        assertThat(page.locator("#download-state p")).hasText("downloaded files/large.bin, 8.0 MiB");
        assertThat(page.locator("#download-state progress")).hasAttribute("value", "1");
        Browser.picture(page, "console-transfer");
        page.close();
    }

    /** The first response to each client is faked: it carries an expired ID and ends, so the client reconnects. */
    private void recoversFromAnExpiredEventId(ProcessCluster cluster) {
        Page page = browser.open(1360, 900, ColorScheme.LIGHT);
        page.navigate("http://" + cluster.node("node-2").address() + "/console/keys.html");
        expireNextStream(page);
        page.locator("#follow-list").click();
        assertThat(page.locator("#journal")).containsText("some changes were missed");
        assertThat(page.locator("#follow-state")).hasText("live");

        expireNextStream(page);
        page.evaluate("""
                const source = new EventSource('/kv/?prefix=reset/&follow&reset');
                source.addEventListener('reset', () => fetch('/kv/reset/a', { method: 'PUT', body: 'x' }));
                source.addEventListener('put', event => document.title = JSON.parse(event.data).key);
                """);
        assertThat(page).hasTitle("reset/a");
        page.close();
    }

    private static void expireNextStream(Page page) {
        page.route(Pattern.compile("&follow"), route -> route.fulfill(new Route.FulfillOptions()
                .setContentType("text/event-stream").setBody("retry: 10\nid: 1-0000000000000001\n\n")),
                new Page.RouteOptions().setTimes(1));
    }

    private static void isUsableByKeyboard(Page page) {
        Locator node = page.locator("#face g.node[aria-label^='node-2']");
        node.focus();
        page.keyboard().press("Enter");
        assertThat(page.locator("#face g.node.chosen")).hasAttribute("aria-label", Pattern.compile("node-2.*"));
        assertThat(page.locator("#routing-node option:checked")).containsText("node-2");
        page.locator("#key").focus();
        page.keyboard().press("Tab");
        assertThat(page.locator("#lookup")).isFocused();
    }

    private void isUsableInTheDarkAndOnAPhone(ProcessCluster cluster) {
        Page dark = browser.open(1360, 900, ColorScheme.DARK);
        dark.navigate("http://" + cluster.node("node-2").address() + "/console/");
        assertThat(dark.locator("#face g.node.active")).hasCount(NAMES.size());
        dark.locator("#key").fill("color");
        assertThat(dark.locator("#placement tbody tr")).hasCount(3);
        Browser.picture(dark, "console-dark");

        Page phone = browser.open(390, 844, ColorScheme.LIGHT);
        phone.navigate("http://" + cluster.node("node-3").address() + "/console/");
        assertThat(phone.locator("#face g.node.active")).hasCount(NAMES.size());
        Integer overflow = (Integer) phone.evaluate("document.documentElement.scrollWidth - window.innerWidth");
        assertThat(overflow).as("nothing sticks out to the side").isLessThanOrEqualTo(0);
        Browser.picture(phone, "console-phone");
    }
}
