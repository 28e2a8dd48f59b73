package io.kadmos.process;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Dialog;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.FilePayload;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import io.kadmos.container.HostNetwork;
import io.kadmos.http.RunningGateway;

/** Tests in a real browser that the console changes only what its user has seen and meant to change. */
@ResourceLock(HostNetwork.LOCK)
@Order(HostNetwork.FIRST_TURN - 1)
@Tag("long")
final class ConsoleEditingIT {

    @AutoClose
    private static Browser browser;
    @AutoClose
    private static RunningGateway gateway;
    private Page page;

    @BeforeAll
    static void start() {
        browser = Browser.start();
        gateway = RunningGateway.start("--server.address=127.0.0.1");
        PlaywrightAssertions.setDefaultAssertionTimeout(30_000);
    }

    @BeforeEach
    void openPage() {
        page = browser.open(1360, 900, ColorScheme.LIGHT);
    }

    @AfterEach
    void closePage() {
        page.close();
    }

    @Test
    void anEditKeepsTheTypeTheExpiryAndTheLineEnds() {
        gateway.put("/kv/json?ttl=1h", "\uFEFF[\r\n1]", "Content-Type: application/json");
        Instant expiry = Instant.parse(header("json", "Kadmos-Expires-At"));
        visit("#json");
        press("get", "GET 200");
        page.locator("#value").fill(page.locator("#value").inputValue().replace('1', '2'));
        press("put", "PUT 204");
        assertThat(gateway.get("/kv/json").body()).isEqualTo("\uFEFF[\r\n2]");
        assertThat(header("json", "Content-Type")).isEqualTo("application/json");
        assertThat(Instant.parse(header("json", "Kadmos-Expires-At"))).isBetween(expiry, expiry.plusSeconds(30));
        page.locator("#ttl").fill("");
        press("put", "PUT 204");
        assertThat(header("json", "Kadmos-Expires-At")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"body: 'x'.repeat(2 << 20)", "body: new Uint8Array([255])", "body: 'a\\r\\nb\\n'",
            "body: 'x', method: 'LOCK'", "body: 'x', headers: { 'Content-Encoding': 'other' }"})
    void aValueThatTheEditorCannotPreserveIsNotWritten(String request) {
        gateway.send("DELETE", "/kv/odd", "");
        visit("#odd");
        page.evaluate("fetch('/kv/odd', { method: 'PUT', " + request + " })");
        String version = header("odd", "ETag");
        press("get", "GET 200");
        press("put", "cannot be edited");
        assertThat(header("odd", "ETag")).isEqualTo(version);
    }

    @Test
    void anUnseenValueIsNotOverwritten() {
        gateway.put("/kv/shared", "first");
        visit("#shared");
        press("put", "PUT 412");
        press("get", "GET 200");
        gateway.put("/kv/shared", "second");
        press("put", "PUT 412");
        press("delete", "DELETE 412");
        assertThat(gateway.get("/kv/shared").body()).isEqualTo("second");
    }

    @Test
    void dotsInAKeyDoNotReachAnotherKey() {
        visit("#a/../other");
        press("delete", "DELETE 400");
    }

    @Test
    void theKeysPageDeletesOnlyTheConfirmedValue() {
        gateway.put("/kv/old/a", "first");
        visit("keys.html#old/");
        page.locator("#list button").click();
        page.locator("#delete").click(); // without a listener, the dialog is dismissed
        assertThat(gateway.put("/kv/old/a", "second").statusCode()).isEqualTo(204);
        page.onDialog(Dialog::accept);
        page.locator("#delete").click();
        assertThat(page.locator("#chosen-note")).containsText("has changed");
        page.locator("#reload").click();
        assertThat(page.locator("#chosen-value")).hasText("second");
        page.locator("#delete").click();
        assertThat(page.locator("#list-note")).containsText("no keys");
    }

    @Test
    void aFailedUploadLooksLikeAnError() {
        gateway.put("/kv/taken", "x");
        visit("keys.html");
        page.locator("#upload-file").setInputFiles(new FilePayload("taken", "text/plain", new byte[1]));
        page.locator("#upload button").click();
        Locator message = page.locator("#upload-state p");
        assertThat(message).containsText("the key exists");
        String color = "element => getComputedStyle(element).color";
        assertThat(message.evaluate(color)).isNotEqualTo(page.locator("body").evaluate(color));
        Browser.picture(page, "console-upload-error");
    }

    @Test
    void theExplorerSendsANodeIdToItsOwnPath() {
        visit("api.html");
        Locator operation = page.locator("details:has(summary:has-text('/cluster/nodes/{id}/give-up'))");
        operation.locator("summary").click();
        operation.locator("input[required]").fill("abc");
        operation.locator("button").click();
        assertThat(operation.locator("pre")).containsText("POST /cluster/nodes/abc/give-up");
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
        visit("");
        assertThat(page.locator("#nodes tbody tr")).hasCount(3);
        assertThat(page.locator("#nodes tr:has(.bad) td.number"))
                .containsText(new String[]{"3.0 GiB", "2.0 MiB", "full 0 B"});
        Browser.picture(page, "console-full-node");
    }

    private void visit(String path) {
        page.navigate("http://127.0.0.1:" + gateway.port("local.server.port") + "/console/" + path);
    }

    private void press(String button, String expected) {
        Locator response = page.locator("#answer");
        response.evaluate("element => element.replaceChildren()");
        page.locator("#" + button).click();
        assertThat(response).not().isEmpty();
        assertThat(response.textContent()).contains(expected);
    }

    private static String header(String key, String name) {
        return gateway.send("HEAD", "/kv/" + key, "").headers().firstValue(name).orElse("");
    }
}
