package io.kadmos.suite.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.testing.Browser;
import io.kadmos.testing.HostNetwork;

/** Tests in a real browser that the pages of a single node with default settings are accurate and accessible. */
@ResourceLock(value = HostNetwork.LOCK, mode = ResourceAccessMode.READ)
@Tag("long")
final class ConsoleSingleNodeIT extends ConsoleFixture {

    @AfterEach
    void verifyThePages() {
        browser.assertCleanAndOffline();
    }

    @Test
    void isHealthyWithOneCopy() {
        visit("");
        assertThat(page.locator("#health")).hasText("Healthy");
        assertThat(page.locator("#panel"))
                .containsText("The nearest node stores the key. With more nodes, the key gets 3 replicas.");
        visit("cluster.html");
        assertThat(page.locator("#health .good")).containsText("A single node keeps one copy");
        assertThat(page.locator("#health")).not().containsText("Under-replicated");
    }

    @Test
    void theDemoAdvisesStartingOnlyNodesThatHoldSlots() {
        visit("cluster.html");
        page.locator("#health h2").waitFor();
        page.evaluate("""
                async () => {
                  const { DemoControls } = await import('./common/demo.js');
                  const nodes = [{ name: 'spare', state: 'stopped', slots: 0 },
                    { name: 'a', state: 'stopped', slots: 9 }];
                  new DemoControls(() => {}).show({ nodes, maxNodes: 2, suggestedNodes: 2 }, 9, nodes);
                  document.title = document.querySelector('#demo p').textContent;
                }""");
        assertThat(page).hasTitle(Pattern.compile("Start a again"));
    }

    @Test
    void saysThatItsBucketsHaveNoOtherNodeToKeep() {
        visit("?topic=buckets");
        assertThat(page.locator("#panel")).containsText("No other node is running.");
    }

    @Test
    void namesTheSelectOfAParameter() {
        openOperationsWithSelects();
        assertThat(page.locator("[data-param-name=consistency] select")).hasAccessibleName("consistency");
        assertThat(page.locator("[data-param-name=prune] select")).hasAccessibleName("prune");
    }

    @Test
    void namesAStepOfALookupByItsVisibleText() {
        visit("?topic=lookup");
        Locator step = page.locator("button.stage").first();
        assertThat(step).hasAccessibleName(Pattern.compile("^Start alone \\d+ [< .\\d]+%$"));
        assertThat(step).hasAccessibleDescription(Pattern.compile("^alone is the nearest so far"));
    }

    @Test
    void showsAKeyOfOneSpace() {
        gateway.put("/kv/%20", "blank");
        visit("keys.html");
        Locator key = page.locator("#list button[title=' ']");
        assertThat(key).hasText("⟨20⟩");
        key.click();
        assertThat(page.locator("#chosen")).hasText("⟨20⟩");
        assertThat(page.locator("#value")).hasValue("blank");
    }

    @Test
    void saysWhatTheThemeButtonChangesOnAPhone() {
        page.setViewportSize(320, 640);
        visit("keys.html");
        assertThat(page.locator("#navigation a")).hasCount(4);
        assertThat(page.locator("#theme")).hasAccessibleName("Theme: auto");
        Browser.assertLegible(page, "console-small-phone");
    }

    @ParameterizedTest
    @CsvSource({"1360, LIGHT", "400, DARK"})
    void everyPagePassesAxe(int width, ColorScheme scheme) {
        page.setViewportSize(width, 900);
        // Without transitions, no contrast is measured while a color changes.
        page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(scheme).setReducedMotion(ReducedMotion.REDUCE));
        for (String topic : List.of("replicas", "lookup", "buckets", "read")) {
            visit("?topic=" + topic);
            page.locator("#panel[aria-busy=false]:has(table, #stage)").waitFor();
            Axe.assertAccessible(page, topic);
        }

        visit("cluster.html");
        page.locator("#health h2").waitFor();
        Axe.assertAccessible(page, "cluster");

        gateway.put("/kv/%20", "blank");
        visit("keys.html");
        page.locator("#list button").click();
        assertThat(page.locator("#value")).hasValue("blank");
        Axe.assertAccessible(page, "keys");
        page.locator("#delete").click();
        page.locator("#confirm").waitFor();
        Axe.assertAccessible(page, "confirmation");

        openOperationsWithSelects();
        Axe.assertAccessible(page, "api");
    }

    /** One operation has choices of strings, and the other a boolean. */
    private void openOperationsWithSelects() {
        visit("api.html");
        for (String id : List.of("get", "resetPolicies")) {
            page.locator(".opblock[id$='-" + id + "'] .opblock-summary-control").press("Enter");
            page.locator(".opblock[id$='-" + id + "'] .parameters select").first().waitFor();
        }
    }
}
