package io.kadmos.suite.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;
import io.kadmos.testing.Browser;
import io.kadmos.testing.HostNetwork;

/** Tests in a real browser what the console shows to each kind of token. */
@ResourceLock(value = HostNetwork.LOCK, mode = ResourceAccessMode.READ)
@Tag("long")
final class ConsoleAccessIT {

    private static final String OTHERS = TokenFile.token("shop", "shop/", "read, write")
            + TokenFile.token("watcher", "", "monitor");

    @RegisterExtension
    @AutoClose
    private static final Browser BROWSER = Browser.start();
    @AutoClose("delete")
    private static TokenFile tokens;
    @AutoClose
    private static RunningGateway gateway;
    @AutoClose
    private final Page page = BROWSER.open(1360, 900, ColorScheme.LIGHT);

    @BeforeAll
    static void start() {
        tokens = TokenFile.create();
        tokens.write(OTHERS);
        gateway = RunningGateway.start("--server.address=127.0.0.1", "--kadmos.http.auth.mode=token",
                "--kadmos.replication.factor=1", "--kadmos.http.auth.tokens-file=" + tokens.path());
        gateway.put("/kv/shop/name", "Ada & Sons", TokenFile.ADMIN);
    }

    @AfterEach
    void verifyThePages() {
        BROWSER.assertCleanAndOffline();
    }

    @Test
    void signsInForAllPagesAndOutAgain() {
        visit("");
        assertThat(page.locator("#token")).isFocused();
        assertThat(page.locator("main")).isHidden();
        signIn("nobody");
        assertThat(page.locator("#sign-in")).containsText("does not accept");
        Browser.assertLegible(page, "console-sign-in");
        signIn("admin");
        assertThat(page.locator("#health")).hasText("Healthy");
        assertThat(page.locator("#demo")).isHidden();
        for (String name : List.of("Keys", "Cluster", "API", "DHT")) {
            page.locator("#navigation a:text('" + name + "')").press("Enter");
            assertThat(page.locator("#navigation [aria-current]")).hasText(name);
            assertThat(page.locator("#identity")).containsText("Signed in as admin");
        }
        page.locator("#sign-out").click();
        assertThat(page.locator("#sign-in")).containsText("requires an access token");
        assertThat(page.evaluate("sessionStorage.length")).isEqualTo(0);
    }

    @Test
    void anApplicationLandsOnItsKeys() {
        visit("");
        signIn("shop");
        assertThat(page.locator("#list button")).hasText("name");
        assertThat(page.locator("#navigation a")).hasText(new String[]{"Keys", "API"});
        visit("#shop/name");
        assertThat(page.locator("#value")).hasValue("Ada & Sons");
        assertThat(page.locator("#save")).isVisible();
        assertThat(page.locator("#delete")).isHidden();
        Browser.assertLegible(page, "console-application");
    }

    @Test
    void theMonitorPermissionShowsTheClusterAndNoValue() {
        List<String> rejected = new ArrayList<>();
        page.onResponse(response -> {
            if (response.status() == 403) {
                rejected.add(response.url());
            }
        });
        visit("keys.html");
        signIn("watcher");
        assertThat(page.locator("#navigation a")).hasText(new String[]{"DHT", "Cluster", "API"});
        page.locator("#key").fill("shop/name");
        assertThat(page.locator("#circle .key-name")).hasText("shop/name");
        assertThat(page.locator("#hash a")).hasCount(0);
        page.locator("#tab-lookup").click();
        assertThat(page.locator("#stage")).containsText("nobody else to ask");
        page.locator("#tab-read").click();
        assertThat(page.locator("#panel h2")).containsText("found");
        assertThat(page.locator("main")).not().containsText("Ada");
        page.locator("#navigation a:text('Cluster')").click();
        assertThat(page.locator("#health h2")).hasText("Healthy");
        assertThat(page.locator("#journal")).containsText("Connected");
        assertThat(page.locator("#usage-note")).containsText("No prefix has a policy");
        assertThat(page.locator("main button")).hasCount(0);
        assertThat(rejected).isEmpty();
    }

    @Test
    void unsavedTextSurvivesATokenThatIsNoLongerAccepted() {
        gateway.put("/kv/shop/motto", "old", TokenFile.ADMIN);
        visit("keys.html?key=shop/motto");
        signIn("shop");
        page.locator("#value").fill("new");
        page.evaluate("sessionStorage.setItem('kadmos-token', 'expired')");
        page.locator("#save").click();
        assertThat(page.locator("#sign-in")).containsText("no longer accepts");
        signIn("shop");
        page.locator("#save").click();
        assertThat(page.locator("#outcome")).hasText("Saved.");
        assertThat(gateway.get("/kv/shop/motto", TokenFile.ADMIN).body()).isEqualTo("new");
        gateway.send("DELETE", "/kv/shop/motto", "", TokenFile.ADMIN);
    }

    private void visit(String path) {
        page.navigate("http://127.0.0.1:" + gateway.port("local.server.port") + "/console/" + path);
    }

    private void signIn(String name) {
        page.locator("#token").fill("the-token-of-" + name);
        page.keyboard().press("Enter");
    }
}
