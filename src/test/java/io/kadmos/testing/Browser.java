package io.kadmos.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ScreenshotAnimations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.springframework.core.io.ClassPathResource;

/**
 * The locally installed Chromium in headless mode. Records the errors that pages report and the URLs that they request.
 * As a JUnit extension, it adds the errors to a test failure, which otherwise says only what a page did not show.
 */
public final class Browser implements AutoCloseable, TestExecutionExceptionHandler {

    private static final List<String> FLAGS = List.of("--no-sandbox", "--disable-gpu", "--disable-quic",
            "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync");
    private static final Path SCREENSHOTS = Path.of("target/screenshots");
    private static final double TIMEOUT_MILLIS = 60_000;
    /** Chromium's message for an error response, which tests provoke and pages handle. */
    private static final String ERROR_RESPONSE = "Failed to load resource: the server responded with a status of";

    private final Playwright playwright;
    private final com.microsoft.playwright.Browser chromium;
    private final List<String> complaints = Collections.synchronizedList(new ArrayList<>());
    private final List<String> requests = Collections.synchronizedList(new ArrayList<>());

    private Browser(Tool tool) {
        playwright = Playwright.create(new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD",
                "1", "PLAYWRIGHT_NODEJS_PATH", Tool.named("node").path().toString())));
        chromium = playwright.chromium().launch(new BrowserType.LaunchOptions().setExecutablePath(tool.path())
                .setHeadless(true).setArgs(FLAGS));
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MILLIS);
    }

    /** Launches the browser. */
    public static Browser start() {
        return new Browser(Tool.named("chromium"));
    }

    /** Opens a page with the given viewport size and color scheme. */
    public Page open(int width, int height, ColorScheme scheme) {
        BrowserContext context = chromium.newContext(new com.microsoft.playwright.Browser.NewContextOptions()
                .setViewportSize(width, height).setColorScheme(scheme));
        Page page = context.newPage();
        page.setDefaultTimeout(TIMEOUT_MILLIS);
        page.onConsoleMessage(message -> {
            if (message.type().equals("error") || message.type().equals("warning")) {
                complaints.add(message.text());
            }
        });
        page.onPageError(complaints::add);
        page.onRequest(request -> requests.add(request.url()));
        return page;
    }

    /** The errors that pages have reported. */
    public List<String> complaints() {
        return List.copyOf(complaints);
    }

    /** The URLs that pages have requested. */
    public List<String> requests() {
        return List.copyOf(requests);
    }

    /** Asserts that no script has failed or been blocked, and that pages have contacted only this machine. */
    public void assertCleanAndOffline() {
        assertThat(complaints()).filteredOn(each -> !each.startsWith(ERROR_RESPONSE)).isEmpty();
        assertThat(requests()).allMatch(url -> url.startsWith("http://127.0.0.1:"));
    }

    /** Asserts that the page fits the window, that no labels collide and that legends are complete, and pictures it. */
    public static void assertLegible(Page page, String name) {
        try {
            String script = new ClassPathResource("console/layout-faults.js")
                    .getContentAsString(StandardCharsets.UTF_8);
            List<?> faults = (List<?>) page.evaluate(script);
            picture(page, name);
            assertThat(faults).as(name).isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Confirms the action that the console asks about. */
    public static void confirm(Page page) {
        page.locator("#confirm .primary").click();
    }

    /** Takes a full-page screenshot. */
    public static void picture(Page page, String name) {
        page.screenshot(new Page.ScreenshotOptions().setFullPage(true).setAnimations(ScreenshotAnimations.DISABLED)
                .setPath(SCREENSHOTS.resolve(name + ".png")));
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) {
        throw new AssertionError("the pages said " + complaints() + ", and then: " + failure.getMessage(), failure);
    }

    @Override
    public void close() {
        chromium.close();
        playwright.close();
    }
}
