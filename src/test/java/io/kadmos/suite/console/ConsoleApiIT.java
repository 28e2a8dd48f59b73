package io.kadmos.suite.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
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
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.access.TestIssuer;
import io.kadmos.http.RunningGateway;
import io.kadmos.testing.Browser;
import io.kadmos.testing.HostNetwork;

/** Tests the API page in a real browser, with an issuer's token that may do everything. */
@ResourceLock(value = HostNetwork.LOCK, mode = ResourceAccessMode.READ)
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ConsoleApiIT {

    /** These operations change the cluster permanently, so the page asks first. */
    private static final List<String> DRASTIC = List.of("giveUpDamage", "drain");
    /** Each of these examples needs the ones before it. */
    private static final List<String> OF_ACCESS = List.of("storeToken", "revokeToken", "storePolicies", "getPolicies",
            "resetPolicies");
    private static final String STATUS = ".live-responses-table .response .response-col_status";

    @RegisterExtension
    @AutoClose
    private static final Browser BROWSER = Browser.start();
    @AutoClose
    private static RunningGateway gateway;
    private static String authorization;
    private static Page page;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        TestIssuer issuer = new TestIssuer("one");
        String tokensFile = issuer.writeFiles(directory);
        Files.writeString(directory.resolve("tokens.yaml"),
                TestIssuer.FILE.replace("tofu/, allow: [", "\"\", allow: [admin, "));
        gateway = RunningGateway.start("--server.address=127.0.0.1", "--kadmos.http.auth.mode=token", tokensFile);
        String token = issuer.sign(TestIssuer.claims(Instant.now()));
        authorization = "Authorization: Bearer " + token;
        page = BROWSER.open(1360, 900, ColorScheme.DARK);
        page.navigate("http://127.0.0.1:" + gateway.port("local.server.port") + "/console/api.html");
        page.locator("#token").fill(token);
        page.keyboard().press("Enter");
        page.locator(".opblock").first().waitFor();
    }

    @AfterEach
    void verifyThePage() {
        BROWSER.assertCleanAndOffline();
    }

    @Test
    void showsEveryMethodThatAKeyAllows() {
        String allowed = gateway.send("OPTIONS", "/kv/a", "", authorization).headers().firstValue("Allow")
                .orElseThrow();
        assertThat(page.locator(".opblock:has([data-path='/kv/{key}']) .opblock-summary-method").allTextContents())
                .containsExactlyInAnyOrder(allowed.split(", "));
    }

    @Test
    void everyExampleSucceedsUnchanged() {
        List<String> operations = new JsonMapper().readTree(gateway.get("/v3/api-docs").body())
                .findValuesAsString("operationId");
        assertThat(page.locator(".opblock")).hasCount(operations.size());
        for (String id : operations.stream().filter(each -> !DRASTIC.contains(each) && !OF_ACCESS.contains(each))
                .toList()) {
            Locator operation = toggle(id);
            operation.locator(".execute").click();
            assertSuccess(operation);
            if (id.equals("batch")) { // its status is 200 even if every line fails
                assertThat(operation.locator(".response-text")).containsText("\"text\":\"blue\"");
            }
            toggle(id);
        }
        assertThat(gateway.get("/kv/examples/shirt", authorization).body()).isEqualTo("{\"color\":\"blue\"}");
        assertThat(new JsonMapper().readTree(gateway.get("/kv/", authorization).body()).findValuesAsString("key"))
                .allMatch(key -> key.startsWith("examples/"));
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void showsAValueAsItsExactText() {
        gateway.put("/kv/a/b", "[\"<img src=x>\",12345678901234567890]", "Content-Type: application/json",
                authorization);
        Locator operation = toggle("get");
        operation.locator("[data-param-name=key] input").fill("a/b");
        operation.locator(".execute").click();
        assertThat(operation.locator(".response-text")).hasText("[ \"<img src=x>\", 12345678901234567890 ]");
        assertThat(operation.locator(".curl")).containsText("curl -H \"Authorization: Bearer $KADMOS_TOKEN\" -X 'GET'");
        Browser.assertLegible(page, "console-api");
        page.setViewportSize(400, 800);
        Browser.assertLegible(page, "console-api-phone");
        toggle("get");
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void drasticOperationsSucceedOnlyAfterAConfirmation() {
        Locator discard = toggle("giveUpDamage");
        discard.locator("[data-param-name=confirm] input").fill(status("/cluster").at("/cluster/id").asString());
        discard.locator(".execute").click();
        Browser.confirm(page);
        assertSuccess(discard);

        for (String id : OF_ACCESS) {
            Locator operation = toggle(id);
            if (id.equals("resetPolicies")) {
                operation.locator("[data-param-name=prune] select").selectOption("true");
            } else if (id.equals("storeToken")) { // the token must not outlive the console's session
                Locator body = operation.locator("textarea");
                assertThat(body).hasValue(Pattern.compile("sha256"));
                body.fill("{\"expires\":\"" + Instant.now().plusSeconds(600) + "\"," + body.inputValue().substring(1));
            }
            operation.locator(".execute").click();
            if (!id.equals("getPolicies")) {
                Browser.confirm(page);
            }
            assertSuccess(operation);
            toggle(id);
        }

        Locator drain = toggle("drain");
        drain.locator(".execute").click();
        page.locator("#confirm").press("Escape");
        assertThat(drain).containsText("The request was not sent");
        assertThat(status("/cluster").at("/self/state").asString()).isEqualTo("active");
        drain.locator(".execute").click();
        Browser.confirm(page);
        assertThat(drain.locator(STATUS)).hasText("202");
    }

    private static Locator toggle(String id) {
        Locator operation = page.locator(".opblock[id$='-" + id + "']");
        operation.locator(".opblock-summary-control").press("Enter");
        return operation;
    }

    private static void assertSuccess(Locator operation) {
        assertThat(operation.locator(STATUS).textContent())
                .as(() -> operation.getAttribute("id") + operation.locator(".live-responses-table").textContent())
                .matches("20\\d");
    }

    private static JsonNode status(String path) {
        return new JsonMapper().readTree(gateway.get(path, authorization).body());
    }
}
