package io.kadmos.suite.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.FilePayload;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.testing.Browser;
import io.kadmos.testing.HostNetwork;

/** Tests in a real browser that what the Keys page shows is current and true. */
@ResourceLock(value = HostNetwork.LOCK, mode = ResourceAccessMode.READ)
@Tag("long")
final class ConsoleStateIT extends ConsoleFixture {

    @BeforeAll
    void storePolicies() {
        assertThat(gateway.put("/cluster/policies", """
                policies:
                  - {prefix: once/, write-once: true}
                  - {prefix: timed/, default-ttl: 1h}
                  - {prefix: tofu/, history: {prefix: old/, keep: 1d}}
                """).statusCode()).isEqualTo(200);
    }

    @Test
    void theMarkOfALockStaysBesideAnOpenKeyAndOnAPhone() {
        gateway.send("LOCK", "/kv/marked/a?ttl=1h", "worker");
        visit("keys.html?key=marked/a");
        assertThat(page.locator("#obstacle")).containsText("is a lock");
        assertThat(page.locator("#list .pill")).isVisible();
        page.setViewportSize(360, 640);
        assertThat(page.locator("#list .pill")).isVisible();
    }

    @Test
    void aFolderThatCannotBeOpenedShowsNoRowsOfThePreviousOne() {
        gateway.put("/kv/outer/inner/a", "1");
        visit("keys.html#outer/");
        page.route(url -> url.contains("inner"), route -> route.abort());
        page.locator("#list .folder").click();
        assertThat(page.locator("#list-note")).containsText("does not respond");
        assertThat(page.locator("#list tbody tr")).hasCount(0);
        assertThat(page.locator("#trail")).containsText("inner");
    }

    @Test
    void aLockIsMarkedAndANewKeyCannotReplaceIt() {
        gateway.send("LOCK", "/kv/held/a?lease&ttl=1h", "worker");
        visit("keys.html#held/");
        assertThat(page.locator("#list .pill")).hasText("lock");
        create("held/a");
        assertThat(page.locator("#conflict")).containsText("This key is a lock");
        assertThat(page.locator("#overwrite")).hasCount(0);
    }

    @Test
    void anExpiredKeyLeavesTheListAndTheEditor() {
        page.clock().install();
        gateway.put("/kv/brief/a?ttl=1h", "x");
        visit("keys.html?key=brief/a#brief/");
        assertThat(page.locator("#list-note")).hasText("1 key");
        assertThat(page.locator("#value")).hasValue("x");
        page.clock().fastForward("02:00:00");
        assertThat(page.locator("#list time").last()).hasText("0 s");

        gateway.send("DELETE", "/kv/brief/a", ""); // the node's clock has not moved
        page.clock().fastForward("04:00:00");

        assertThat(page.locator("#list-note")).hasText("No keys");
        assertThat(page.locator("#editor")).containsText("This key has no value");
    }

    @ParameterizedTest
    @CsvSource({"PUT, Saved.", "DELETE, Deleted."})
    void aChangeWhoseResponseWasLostIsRepeatedWithItsIdempotencyKey(String method, String success) {
        gateway.put("/kv/lost", "first");
        visit("keys.html?key=lost");
        page.locator("#value").fill("mine");
        List<String> keys = new ArrayList<>();
        page.route(Pattern.compile("/kv/lost(\\?ttl.*)?$"), route -> {
            keys.add(route.request().headerValue("Idempotency-Key"));
            if (keys.size() == 1) {
                route.fetch();
                route.abort();
            } else {
                route.resume();
            }
        });
        for (String outcome : List.of("may have been applied", success)) {
            page.locator(method.equals("PUT") ? "#save" : "#delete").click();
            if (method.equals("DELETE")) {
                Browser.confirm(page);
            }
            assertThat(page.locator("#outcome")).containsText(outcome);
        }
        assertThat(keys).hasSize(2).containsOnly(keys.getFirst());
    }

    @Test
    void aSaveThatHangsSaysSoAndTimesOut() {
        page.clock().install();
        visit("keys.html");
        AtomicBoolean hasHung = new AtomicBoolean();
        page.route("**/kv/hanging", route -> {
            if (hasHung.getAndSet(true)) {
                route.resume();
            }
        });
        create("hanging");
        assertThat(page.locator("#outcome")).containsText("Waiting for the node");
        page.clock().fastForward("01:00");
        assertThat(page.locator("#outcome")).containsText("not responded in time");
        page.locator("#save").click();
        assertThat(page.locator("#outcome")).hasText("Saved.");
    }

    @Test
    void theUploadProposesTheOpenKeyOrElseTheFolder() {
        gateway.put("/kv/up/b/c", "x");
        visit("keys.html#up/a/");
        page.locator("#upload").click();
        page.locator("#upload-file").setInputFiles(new FilePayload("f", "text/plain", new byte[]{'x'}));
        page.locator("#upload-start").click();
        assertThat(page.locator("#upload-state p")).containsText("Uploaded up/a/f");
        page.locator("#upload-close").click();

        page.locator("#prefix").fill("up/b/");
        assertThat(page.locator("#list button")).hasText("c");
        page.locator("#upload").click();
        assertThat(page.locator("#upload-key")).hasValue("up/b/");
        page.locator("#upload-close").click();

        page.locator("#list button").click();
        assertThat(page.locator("#chosen")).hasText("up/b/c");
        page.locator("#upload").click();
        assertThat(page.locator("#upload-key")).hasValue("up/b/c");
    }

    @Test
    void backAndTheBreadcrumbWorkAfterAKeyWasOpened() {
        gateway.put("/kv/nav/a/key", "x");
        visit("keys.html#nav/");
        page.locator("#list a").click();
        page.locator("#list button").click();
        assertThat(page.locator("#chosen")).hasText("nav/a/key");
        page.goBack();
        assertThat(page.locator("#list tbody tr")).hasText(new String[]{"a/"});
        page.goForward();
        assertThat(page.locator("#chosen")).hasText("nav/a/key");
        page.locator("#trail a").nth(1).click();
        assertThat(page.locator("#list tbody tr")).hasText(new String[]{"a/"});
    }

    @Test
    void aReleaseShowsTheNextHolder() {
        gateway.send("LOCK", "/kv/queue?lease&ttl=1h", "first");
        visit("keys.html?key=queue");
        var waiter = CompletableFuture
                .supplyAsync(() -> gateway.send("LOCK", "/kv/queue?lease&ttl=1h&wait=60s", "next"));
        page.locator("#delete").click();
        page.locator("#confirm button:text-is('Release')").click();
        assertThat(waiter.join().statusCode() / 100).isEqualTo(2);
        assertThat(page.locator("#obstacle")).containsText("held by next");
    }

    @Test
    void aDownloadShowsTheValueThatItHasFetched() {
        gateway.put("/kv/fetched", "first");
        visit("keys.html?key=fetched");
        assertThat(page.locator("#value")).hasValue("first");
        gateway.put("/kv/fetched", "second");
        assertThat(page.waitForDownload(page.locator("#download")::click).path()).hasContent("second");
        assertThat(page.locator("#value")).hasValue("second");
    }

    @Test
    void theTextsAgreeWithThePolicies() {
        gateway.put("/kv/once/a", "first");
        visit("keys.html?key=once/a");
        page.locator("#value").fill("second");
        page.locator("#save").click();
        assertThat(page.locator("#outcome")).containsText("write-once");
        assertThat(page.locator("#outcome").textContent()).doesNotContainIgnoringCase("ttl");
        page.locator("#value").fill("first");

        create("timed/a");
        assertThat(page.locator("#outcome")).containsText("with the default TTL");

        gateway.put("/kv/tofu/a", "first");
        gateway.put("/kv/tofu/a", "second");
        visit("keys.html#old/a/");
        page.locator("#list button").click();
        assertThat(page.locator("#obstacle")).containsText("in a history");
        assertThat(page.locator("#save")).isHidden();
        Browser.picture(page, "console-earlier-value");
    }

    private void create(String key) {
        page.locator("#create").click();
        page.locator("#name").fill(key);
        page.locator("#value").fill("mine");
        page.locator("#save").click();
    }
}
