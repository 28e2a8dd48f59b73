package io.kadmos.suite.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

import io.kadmos.client.KadmosClient;
import io.kadmos.http.RunningGateway;
import io.kadmos.testing.Browser;
import io.kadmos.testing.FaultyProxy;
import io.kadmos.testing.HostNetwork;
import io.kadmos.testing.ManualPage;
import io.kadmos.testing.ProcessCluster;

/** Runs the {@code EventSource} example of docs/reference/http.md in Chromium, as it is printed. */
@Tag("long")
@ResourceLock(value = HostNetwork.LOCK, mode = ResourceAccessMode.READ)
final class EventSourceIT {

    private static final String PAGE = """
            <script>
            const shown = [];
            const show = entry => shown.push(entry.key);
            const listAgain = () => shown.push('list');
            EXAMPLE
            </script>""";

    @Test
    void theExampleMissesNoWriteWhenAProxyHasRespondedWithAnError() throws Exception {
        String example = ManualPage.blocks(Files.readString(Path.of("docs/reference/http.md")), "js").stream()
                .filter(block -> block.contains("new EventSource")).findFirst().orElseThrow();
        String page = PAGE.replace("EXAMPLE", example);
        AtomicBoolean isDown = new AtomicBoolean();
        try (Browser browser = Browser.start();
                RunningGateway gateway = RunningGateway.start(ProcessCluster.LONG_DEADLINE);
                FaultyProxy proxy = new FaultyProxy(gateway.port("local.server.port"));
                KadmosClient direct = KadmosClient.connect("http://127.0.0.1:" + gateway.port("local.server.port"))) {
            proxy.use(exchange -> {
                if (!exchange.is("follow")) {
                    exchange.respond(200, "text/html", page);
                } else if (isDown.getAndSet(false)) {
                    direct.put("users/2", "written during the outage");
                    exchange.respond(502, "text/html", "Bad Gateway");
                } else {
                    exchange.forward();
                }
            });
            Page tab = browser.open(800, 600, ColorScheme.LIGHT);
            tab.navigate(proxy.url());
            tab.waitForFunction("shown.includes('list')");
            direct.put("users/1", "Ada");
            tab.waitForFunction("shown.includes('users/1')");

            isDown.set(true);
            proxy.disconnect();
            tab.waitForFunction("shown.includes('users/2')");
            assertThat(isDown).isFalse();
        }
    }
}
