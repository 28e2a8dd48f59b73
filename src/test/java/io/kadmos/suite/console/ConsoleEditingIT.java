package io.kadmos.suite.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.FilePayload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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

/** Tests in a real browser that the Keys page changes only what its user has seen and meant to change. */
@ResourceLock(value = HostNetwork.LOCK, mode = ResourceAccessMode.READ)
@Tag("long")
final class ConsoleEditingIT extends ConsoleFixture {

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

    @Test
    void anEditKeepsTheTypeTheExpiryTheByteOrderMarkAndTheLineEnds() {
        gateway.put("/kv/json?ttl=1h", "\uFEFF[\r\n1]", "Content-Type: application/json");
        String expiry = header("json", "Kadmos-Expires-At");
        visit("keys.html?key=json");
        page.locator("#value").fill("[\n2]");
        save("Saved.");
        assertThat(gateway.get("/kv/json").body()).isEqualTo("\uFEFF[\r\n2]");
        assertThat(header("json", "Content-Type")).isEqualTo("application/json");
        assertThat(header("json", "Kadmos-Expires-At")).isEqualTo(expiry);

        page.locator("#expiry").selectOption("after");
        page.locator("#ttl").fill("nonsense");
        save("ttl");
        page.locator("#expiry").selectOption("none");
        save("Saved.");
        assertThat(header("json", "Kadmos-Expires-At")).isEmpty();
    }

    @Test
    void formattingChangesOnlyTheWhiteSpaceBetweenTokens() {
        gateway.put("/kv/exact", "{\"2\":12345678901234567890,\"1\":[1.0,1e999,{ }],\"2\":\"\\u00e9 \\\"{,:\\\\\"}");
        visit("keys.html?key=exact");
        page.locator("#format").click();
        save("Saved.");
        assertThat(gateway.get("/kv/exact").body()).isEqualTo("""
                {
                  "2": 12345678901234567890,
                  "1": [
                    1.0,
                    1e999,
                    {}
                  ],
                  "2": "\\u00e9 \\"{,:\\\\"
                }""");
        page.locator("#value").fill("{oops");
        page.locator("#format").click();
        assertThat(page.locator("#outcome")).containsText("not JSON");
        assertThat(page.locator("#value")).hasValue("{oops");
    }

    @ParameterizedTest
    @ValueSource(strings = {"body: 'x'.repeat(2 << 20)", "body: new Uint8Array([255])", "body: 'a\\r\\nb\\n'",
            "body: 'x', method: 'LOCK'", "body: 'x', headers: { 'Content-Encoding': 'other' }",
            "body: 'x', headers: { 'Content-Type': 'text/plain;charset=latin1' }"})
    void aValueThatTheEditorCannotPreserveIsReadOnly(String request) {
        gateway.send("DELETE", "/kv/odd", "");
        visit("keys.html");
        page.evaluate("fetch('/kv/odd', { method: 'PUT', " + request + " })");
        visit("keys.html?key=odd");
        assertThat(page.locator("#obstacle")).containsText("cannot be edited");
        assertThat(page.locator("#value")).not().isEditable();
        assertThat(page.locator("#save")).isHidden();
    }

    @ParameterizedTest
    @ValueSource(strings = {"text/plain", "text/css"})
    void anOverwriteUndoesOnlyAContentTypeThatTheUserHasChangedToo(String mine) {
        gateway.put("/kv/typed", "first", "Content-Type: text/plain");
        visit("keys.html?key=typed");
        page.locator("#value").fill("mine");
        page.locator("#type").fill(mine);
        gateway.put("/kv/typed", "first", "Content-Type: text/markdown");
        page.locator("#save").click();
        page.locator("#overwrite").click();
        assertThat(page.locator("#outcome")).hasText("Saved.");
        assertThat(header("typed", "Content-Type")).isEqualTo(mine.equals("text/plain") ? "text/markdown" : mine);
    }

    @Test
    void anEditThatMeetsAnotherWriteKeepsBothUntilTheUserChooses() {
        gateway.put("/kv/shared", "first");
        visit("keys.html?key=shared");
        page.locator("#value").fill("mine");
        gateway.put("/kv/shared", "second");
        page.locator("#save").click();
        assertThat(page.locator("#conflict pre")).hasText("second");
        assertThat(page.locator("#value")).hasValue("mine");
        Browser.assertLegible(page, "console-conflict");

        gateway.put("/kv/shared", "third");
        page.locator("#overwrite").click();
        assertThat(page.locator("#conflict pre")).hasText("third");
        assertThat(gateway.get("/kv/shared").body()).isEqualTo("third");
        page.locator("#overwrite").click();
        assertThat(page.locator("#outcome")).hasText("Saved.");
        assertThat(gateway.get("/kv/shared").body()).isEqualTo("mine");

        page.locator("#value").fill("again");
        gateway.send("DELETE", "/kv/shared", "");
        page.locator("#save").click();
        assertThat(page.locator("#conflict")).containsText("was deleted");
        assertThat(gateway.get("/kv/shared").statusCode()).isEqualTo(404);
    }

    @Test
    void anExpiringKeyIsNotCreatedAgainWithoutATtl() {
        gateway.put("/kv/session?ttl=1h", "first");
        visit("keys.html?key=session");
        page.locator("#value").fill("mine");
        gateway.send("DELETE", "/kv/session", "");
        page.locator("#save").click();
        page.locator("#overwrite").click();
        assertThat(page.locator("#outcome")).containsText("The TTL must be");
        page.locator("#ttl").fill("1h");
        page.locator("#overwrite").click();
        assertThat(page.locator("#outcome")).hasText("Saved.");
        assertThat(header("session", "Kadmos-Expires-At")).isNotEmpty();
    }

    @Test
    void aNewKeyIsCreatedByKeyboardAndReplacesNoValue() {
        gateway.put("/kv/new/taken", "theirs");
        visit("keys.html#new/");
        page.locator("#create").press("Enter");
        assertThat(page.locator("#name")).isFocused();
        page.keyboard().type("taken");
        page.keyboard().press("Tab");
        page.keyboard().type("mine");
        page.locator("#name").press("Enter");
        assertThat(page.locator("#conflict pre")).hasText("theirs");
        page.locator("#name").fill("new/a/../other");
        save("segment");
        page.locator("#name").fill("new/a b?#%");
        save("Saved.");
        assertThat(gateway.get("/kv/new/a%20b%3F%23%25").body()).isEqualTo("mine");
        assertThat(gateway.get("/kv/new/taken").body()).isEqualTo("theirs");
        assertThat(page.locator("#list-note")).hasText("2 keys");
        page.reload();
        assertThat(page.locator("#value")).hasValue("mine");
    }

    @Test
    void unsavedTextSurvivesALiveChangeAndAnotherSelection() {
        gateway.put("/kv/draft/a", "first");
        gateway.put("/kv/draft/b", "other");
        visit("keys.html?key=draft/a");
        page.locator("#value").fill("mine");
        page.locator("#follow-key").click();
        assertThat(page.locator("#follow-state")).hasText("live");
        gateway.put("/kv/draft/a", "second");
        assertThat(page.locator("#conflict pre")).hasText("second");
        page.locator("#list button").last().click();
        assertThat(page.locator("#confirm")).containsText("Discard your changes?");
        page.keyboard().press("Escape");
        assertThat(page.locator("#value")).hasValue("mine");
        page.locator("#take-theirs").click();
        assertThat(page.locator("#value")).hasValue("second");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void releasesARenewedLockButNotTheNextLease(boolean isRenewed) {
        String key = "locks/" + isRenewed;
        String lease = gateway.send("LOCK", "/kv/" + key + "?lease&ttl=1h", "<b>worker-7").headers()
                .firstValue("Kadmos-Lease").orElseThrow();
        visit("keys.html?key=" + key);
        assertThat(page.locator("#obstacle")).containsText("held by <b>worker-7");
        assertThat(page.locator("#obstacle")).not().containsText("upload");
        assertThat(page.locator("#delete")).hasText("Release");
        page.locator("#delete").click();
        assertThat(page.locator("#confirm")).containsText("<b>worker-7");
        if (!isRenewed) {
            gateway.send("DELETE", "/kv/" + key, "");
        }
        gateway.send("LOCK", "/kv/" + key + "?lease&ttl=1h", "<b>worker-7");

        page.locator("#confirm button:text-is('Release')").click();

        assertThat(page.locator("#outcome")).containsText(isRenewed ? "Released." : "Nothing was released");
        assertThat(gateway.get("/kv/" + key).statusCode()).isEqualTo(isRenewed ? 404 : 200);
        assertThat(gateway.send("POST", "/kv/" + key + "?unlock=" + lease, "").statusCode()).isEqualTo(412);
    }

    @Test
    void deletesOnlyTheConfirmedValue() {
        gateway.put("/kv/old/a", "first");
        visit("keys.html#old/");
        page.locator("#list button").click();
        page.locator("#delete").click();
        Browser.picture(page, "console-confirm");
        page.keyboard().press("Enter"); // the focus is on Cancel
        assertThat(page.locator("#confirm")).hasCount(0);
        page.locator("#delete").click();
        assertThat(gateway.put("/kv/old/a", "second").statusCode()).isEqualTo(204);
        Browser.confirm(page);
        assertThat(page.locator("#outcome")).containsText("Nothing was deleted");
        assertThat(page.locator("#value")).hasValue("second");
        page.locator("#delete").click();
        Browser.confirm(page);
        assertThat(page.locator("#list-note")).hasText("No keys");
    }

    @Test
    void anUploadReplacesOnlyTheConfirmedValueAndKeepsItsExpiry() {
        gateway.put("/kv/taken", "first");
        visit("keys.html");
        page.locator("#upload").click();
        page.locator("#upload-file").setInputFiles(new FilePayload("taken", "text/plain", new byte[]{'x'}));
        page.locator("#upload-start").click();
        assertThat(page.locator("#confirm")).containsText("Replace taken?");
        gateway.put("/kv/taken?ttl=1h", "second");
        String expiry = header("taken", "Kadmos-Expires-At");
        Browser.confirm(page);
        Locator message = page.locator("#upload-state p");
        assertThat(message).containsText("the file was not stored");
        String color = "element => getComputedStyle(element).color";
        assertThat(message.evaluate(color)).isNotEqualTo(page.locator("#upload-state").evaluate(color));
        Browser.picture(page, "console-upload-error");

        page.locator("#upload-start").click();
        Browser.confirm(page);
        assertThat(message).containsText("Uploaded");
        assertThat(gateway.get("/kv/taken").body()).isEqualTo("x");
        assertThat(header("taken", "Kadmos-Expires-At")).isEqualTo(expiry);
    }

    @Test
    void uploadsAndDownloadsALargeFile(@TempDir Path directory) throws IOException {
        byte[] content = new byte[8 << 20];
        new Random(1).nextBytes(content);
        Path file = Files.write(directory.resolve("large.bin"), content);
        visit("keys.html#files/");
        page.locator("#upload").click();
        page.locator("#upload-file").setInputFiles(file);
        page.locator("#upload-start").click();
        assertThat(page.locator("#upload-state p")).hasText("Uploaded files/large.bin, 8.0 MiB.");
        assertThat(page.locator("#upload-state progress")).hasAttribute("value", "1");
        page.locator("#upload-close").click();

        page.locator("#list button").click();
        assertThat(page.locator("#obstacle")).containsText("larger than 1 MiB");
        assertThat(page.waitForDownload(page.locator("#download")::click).path()).hasSameBinaryContentAs(file);
        assertThat(page.locator("#download-state p")).hasText("Downloaded files/large.bin, 8.0 MiB.");
        Browser.picture(page, "console-transfer");
    }

    @Test
    void findsAndWatchesKeysAndShowsHtmlAsText() {
        visit("keys.html");
        page.evaluate(SHOP);
        Locator entries = page.locator("#list tbody tr");
        page.locator("#prefix").fill("shop/o");
        assertThat(entries).hasText(new String[]{"orders/"});
        page.locator("#list a").click();
        assertThat(page.locator("#list-note")).hasText("Page 1: 50 keys");
        page.locator("#next").click();
        assertThat(page.locator("#list-note")).hasText("Page 2: 10 keys");
        assertThat(page.locator("#next")).isDisabled();
        page.locator("#trail a").nth(1).click();
        assertThat(entries).hasCount(3);

        page.locator("#follow-list").click();
        assertThat(page.locator("#follow-state")).hasText("live");
        page.locator("#list button").first().click();
        assertThat(page.locator("#chosen")).hasText("shop/<b>bold");
        assertThat(page.locator("#value")).hasValue("<img src=x onerror=\"document.title = 'ran'\">");
        Locator changes = page.locator("#journal li");
        gateway.put("/kv/shop/%3Cb%3Ebold", "changed");
        assertThat(changes.first()).containsText("put shop/<b>bold 7 B");
        assertThat(page.locator("#value")).hasValue("changed");
        gateway.send("DELETE", "/kv/shop/name", "");
        assertThat(changes.first()).containsText("delete shop/name");
        assertThat(entries).hasCount(2);
        assertThat(page).hasTitle("Keys · Kadmos");
        Browser.assertLegible(page, "console-keys");
        page.setViewportSize(400, 800);
        Browser.assertLegible(page, "console-keys-phone");
        page.locator("#place").click();
        assertThat(page.locator("#circle .key-name")).hasText("shop/<b>bold");
    }

    @Test
    void runsNoStoredScript() {
        gateway.put("/kv/trap", TRAP, "Content-Type: text/html");
        visit("../kv/trap");
        page.waitForLoadState();
        assertThat(page).hasTitle("did not run");
        assertThat(browser.complaints()).anyMatch(each -> each.startsWith("Blocked script execution in "));
        assertThat(gateway.get("/kv/trapped").statusCode()).isEqualTo(404);
    }

    /** The first response to each client is faked: it carries an expired ID and ends, so the client reconnects. */
    @Test
    void recoversFromAnExpiredEventId() {
        visit("keys.html");
        expireNextStream();
        page.locator("#follow-list").click();
        assertThat(page.locator("#journal")).containsText("some changes were missed");
        assertThat(page.locator("#follow-state")).hasText("live");

        expireNextStream();
        page.evaluate("""
                const source = new EventSource('/kv/?prefix=reset/&follow&reset');
                source.addEventListener('reset', () => fetch('/kv/reset/a', { method: 'PUT', body: 'x' }));
                source.addEventListener('put', event => document.title = JSON.parse(event.data).key);
                """);
        assertThat(page).hasTitle("reset/a");
    }

    private void expireNextStream() {
        page.route(Pattern.compile("&follow"), route -> route.fulfill(new Route.FulfillOptions()
                .setContentType("text/event-stream").setBody("retry: 10\nid: 1-0000000000000001\n\n")),
                new Page.RouteOptions().setTimes(1));
    }

    @Test
    void theNodeTableShowsTheDiskSpaceThatIsKnown() {
        JsonNode view = new JsonMapper().readTree(gateway.get("/cluster/nodes").body());
        ObjectNode node = (ObjectNode) view.at("/nodes/0");
        node.remove("storage");
        view.withArray("nodes").add(node.deepCopy().put("id", "e".repeat(40)).putNull("storage"))
                .add(node.deepCopy().put("id", "f".repeat(40)));
        node.putObject("storage").put("usedBytes", 3L << 30).put("reclaimableBytes", 2 << 20).put("freeBytes", 0)
                .put("full", true);
        page.route("**/cluster/nodes", route -> route.fulfill(new Route.FulfillOptions().setBody(view.toString())));
        visit("cluster.html");
        assertThat(page.locator("#nodes tbody tr")).hasCount(3);
        assertThat(page.locator("#nodes tr:has(.bad) td.number"))
                .containsText(new String[]{"3.0 GiB", "2.0 MiB", "full 0 B"});
        assertThat(page.locator("#health h2")).hasText("A disk is full");
        Browser.picture(page, "console-full-node");
    }

    private void save(String expected) {
        page.locator("#outcome").evaluate("element => element.replaceChildren()");
        page.locator("#save").click();
        assertThat(page.locator("#outcome")).containsText(Pattern.compile(expected, Pattern.CASE_INSENSITIVE));
    }

    private String header(String key, String name) {
        return gateway.send("HEAD", "/kv/" + key, "").headers().firstValue(name).orElse("");
    }
}
