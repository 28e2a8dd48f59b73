package io.kadmos.suite.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.FilePayload;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.testing.Browser;
import io.kadmos.testing.HostNetwork;

/** Tests in a real browser how the Keys page treats encoded, unreadable and invalid values, and long names. */
@ResourceLock(value = HostNetwork.LOCK, mode = ResourceAccessMode.READ)
@Tag("long")
final class ConsoleValuesIT extends ConsoleFixture {

    @Test
    void showsAGzipValueDecodedAndDownloadsItAsStored() throws IOException {
        byte[] stored = gzip("{\"compressed\":true}");
        openEncoded("gzip", stored);
        assertThat(page.locator("#value")).hasValue("{\"compressed\":true}");
        assertThat(page.locator("#value")).not().isEditable();
        Browser.assertLegible(page, "console-gzip");
        downloadAndDelete("encoded", stored);

        stored = gzip("x".repeat(2 << 20));
        openEncoded("gzip", stored);
        assertThat(page.locator("#value")).isHidden();
        downloadAndDelete("encoded", stored);
    }

    @ParameterizedTest
    @CsvSource({"gzip, 100", "'deflate, br', 100", "zstd, 2000000"})
    void downloadsAndDeletesAValueThatDoesNotMatchItsEncoding(String encoding, int length) {
        byte[] stored = new byte[length];
        new Random(1).nextBytes(stored);
        openEncoded(encoding, stored);
        assertThat(page.locator("#value")).isHidden();
        downloadAndDelete("encoded", stored);
    }

    @Test
    void offersDownloadAndDeleteWhenOnlyTheHeadersCanBeRead() {
        gateway.put("/kv/unreadable", "x");
        page.route("**/kv/unreadable*", route -> route.fulfill(new Route.FulfillOptions().setStatus(503)
                .setBody("{\"detail\":\"a chunk is missing\"}")), new Page.RouteOptions().setTimes(1));
        visit("keys.html?key=unreadable");
        assertThat(page.locator("#obstacle")).containsText("a chunk is missing");
        assertThat(page.locator("#save")).isHidden();
        downloadAndDelete("unreadable", new byte[]{'x'});
    }

    @Test
    void asksBeforeItStoresInvalidJsonAsJson() {
        gateway.put("/kv/typed", "{}", "Content-Type: application/ld+JSON; charset=utf-8");
        visit("keys.html?key=typed");
        page.locator("#value").fill("{oops");
        page.locator("#save").click();
        assertThat(page.locator("#confirm")).containsText("not valid JSON");
        page.keyboard().press("Escape");
        assertThat(page.locator("#confirm")).hasCount(0);
        assertThat(page.locator("#value")).hasValue("{oops");
        assertThat(gateway.get("/kv/typed").body()).isEqualTo("{}");
        page.locator("#save").click();
        Browser.confirm(page);
        assertThat(page.locator("#outcome")).hasText("Saved.");
        assertThat(gateway.get("/kv/typed").body()).isEqualTo("{oops");

        page.locator("#upload").click();
        page.locator("#upload-key").fill("a.json");
        page.locator("#upload-file").setInputFiles(new FilePayload("a.json", "application/json", new byte[]{'{'}));
        page.locator("#upload-start").click();
        assertThat(page.locator("#confirm")).containsText("not valid JSON");
        assertThat(gateway.get("/kv/a.json").statusCode()).isEqualTo(404);
        Browser.confirm(page);
        assertThat(page.locator("#upload-state p")).containsText("Uploaded");
    }

    @Test
    void warnsThatAnUploadRemovesTheEncoding() throws IOException {
        openEncoded("gzip", gzip("{}"));
        page.locator("#upload").click();
        page.locator("#upload-file").setInputFiles(new FilePayload("encoded", "text/plain", gzip("{}")));
        page.locator("#upload-start").click();
        assertThat(page.locator("#confirm")).containsText("loses its Content-Encoding gzip");
    }

    @Test
    void listsLongKeyNamesInFull() {
        gateway.put("/kv/long/invoice-2026-0d5c7e0e-8f0b-4c57-9d3a-52f1b6a7c001.json", "x");
        gateway.put("/kv/long/" + "n".repeat(200), "x");
        visit("keys.html#long/");
        Locator names = page.locator("#list button");
        assertThat(names).hasCount(2);
        String isCut = "names => names.some(name => name.scrollWidth > name.clientWidth)";
        assertThat(names.evaluateAll(isCut)).isEqualTo(false);
        assertThat(widthOf(".listing")).isGreaterThan(1.5 * widthOf(".side"));
        Browser.assertLegible(page, "console-long-names");
        names.first().click();
        assertThat(page.locator("#value")).hasValue("x");
        assertThat(names.evaluateAll(isCut)).isEqualTo(false);
    }

    private void openEncoded(String encoding, byte[] stored) {
        assertThat(gateway.stream("PUT", "/kv/encoded", stored, "Content-Type: application/json",
                "Content-Encoding: " + encoding).statusCode()).isIn(201, 204);
        visit("keys.html?key=encoded");
        assertThat(page.locator("#obstacle")).containsText("Content-Encoding " + encoding);
    }

    private void downloadAndDelete(String key, byte[] stored) {
        assertThat(page.waitForDownload(page.locator("#download")::click).path()).hasBinaryContent(stored);
        page.locator("#delete").click();
        Browser.confirm(page);
        assertThat(page.locator("#outcome")).hasText("Deleted.");
        assertThat(gateway.get("/kv/" + key).statusCode()).isEqualTo(404);
    }

    private static byte[] gzip(String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return bytes.toByteArray();
    }

    private double widthOf(String selector) {
        return Objects.requireNonNull(page.locator(selector).boundingBox(), selector).width;
    }
}
