package io.kadmos.suite.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

import io.kadmos.http.RunningGateway;
import io.kadmos.testing.Browser;
import io.kadmos.testing.FaultyProxy;
import io.kadmos.testing.HostNetwork;
import io.kadmos.testing.ManualPage;

/** Runs the long poll of docs/api.md in Chromium, as it is printed. */
@Tag("long")
@ResourceLock(value = HostNetwork.LOCK, mode = ResourceAccessMode.READ)
final class BrowserLongPollIT {

    private static final String PAGE = """
            <script>const shown = [], show = text => shown.push(text ?? 'absent');</script>
            <script type="module">EXAMPLE</script>""";

    private final AtomicBoolean isDown = new AtomicBoolean();
    private final AtomicBoolean endsWait = new AtomicBoolean();
    private final AtomicInteger conditions = new AtomicInteger();
    private final List<String> firstConditions = new CopyOnWriteArrayList<>();

    @Test
    void theExampleShowsEachStateOnceAndRestsInBetween() throws Exception {
        String page = PAGE.replace("EXAMPLE",
                ManualPage.blocks(Files.readString(Path.of("docs/api.md")), "js").getFirst());
        try (Browser browser = Browser.start();
                RunningGateway node = RunningGateway.start();
                FaultyProxy proxy = new FaultyProxy(node.port("local.server.port"))) {
            proxy.use(exchange -> serve(exchange, page));
            Page tab = browser.open(800, 600, ColorScheme.LIGHT);
            tab.navigate(proxy.url());
            awaitShown(tab, "absent");
            await().atMost(Duration.ofMinutes(1)).until(() -> node.followers("wait") > 0);
            endsWait.set(true);
            node.put("/kv/color", "red");
            awaitShown(tab, "absent", "red");
            await("the poll after a 304").atMost(Duration.ofMinutes(1)).until(() -> conditions.get() == 2);

            for (int polls : List.of(3, 4)) { // at the second reload, the browser could have cached the first response
                tab.reload();
                awaitShown(tab, "red");
                await().atMost(Duration.ofMinutes(1)).until(() -> conditions.get() >= polls);
                assertThat(firstConditions).as("the ETags that the browser has added").containsOnly("");
            }
            isDown.set(true);
            node.put("/kv/color", "green");
            awaitShown(tab, "red", "green");
            node.send("DELETE", "/kv/color", "");
            awaitShown(tab, "red", "green", "absent");
            assertThat(isDown).isFalse();
        }
    }

    /** Lets a poll wait for longer than the test does, so that no step can succeed through a timeout. */
    private void serve(FaultyProxy.Exchange exchange, String page) throws IOException {
        if (!exchange.is("/kv/")) {
            exchange.respond(200, "text/html", page);
        } else if (isDown.getAndSet(false)) {
            exchange.respond(502, "text/html", "Bad Gateway");
        } else {
            if (exchange.is("wait=0s")) {
                firstConditions.add(exchange.header("If-None-Match"));
            }
            boolean hasCondition = !exchange.header("If-None-Match").isEmpty();
            String wait = hasCondition && endsWait.getAndSet(false) ? "wait=0s" : "wait=5m";
            conditions.addAndGet(hasCondition ? 1 : 0);
            exchange.replace("wait=30s", wait).forward();
        }
    }

    private static void awaitShown(Page tab, String... states) {
        tab.waitForFunction("shown.length >= " + states.length);
        assertThat(tab.evaluate("shown")).isEqualTo(List.of(states));
    }
}
