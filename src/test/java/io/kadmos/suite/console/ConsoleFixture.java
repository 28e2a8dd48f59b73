package io.kadmos.suite.console;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

import io.kadmos.http.RunningGateway;
import io.kadmos.testing.Browser;
import io.kadmos.testing.HostNetwork;

/** One node and a browser, with a new page for each test. A subclass must hold the lock of {@link HostNetwork}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ConsoleFixture {

    @AutoClose
    Browser browser;
    @AutoClose
    RunningGateway gateway;
    Page page;

    @BeforeAll
    void start() {
        browser = Browser.start();
        gateway = RunningGateway.start("--server.address=127.0.0.1");
    }

    @BeforeEach
    void openPage() {
        page = browser.open(1360, 900, ColorScheme.LIGHT);
    }

    @AfterEach
    void closePage() {
        page.close();
    }

    void visit(String path) {
        page.navigate("http://127.0.0.1:" + gateway.port("local.server.port") + "/console/" + path);
    }
}
