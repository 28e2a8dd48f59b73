package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import io.kadmos.client.Entry;
import io.kadmos.client.KadmosClient;
import io.kadmos.http.RunningGateway;
import io.kadmos.testing.FaultyProxy;

/** The examples of the manual in situations that a healthy run does not reach. */
@Tag("long")
final class ClientExamplesIT {

    private static final Duration TIMEOUT = RunningExample.TIMEOUT;

    @TempDir
    private static Path directory;
    private static ExampleLauncher launcher;
    private static String url;
    @AutoClose
    private static RunningGateway node;
    @AutoClose
    private static KadmosClient direct;

    @BeforeAll
    static void startNode() throws IOException {
        launcher = new ExampleLauncher(directory);
        node = RunningGateway.start("--server.address=127.0.0.1");
        url = "http://127.0.0.1:" + node.port("local.server.port");
        direct = KadmosClient.connect(url);
    }

    @ParameterizedTest
    @EnumSource
    void theFirstExampleContinuesWhenAnAdditionReturnsNoSum(ClientLanguage language) throws Exception {
        direct.delete("logins");
        AtomicBoolean isFirst = new AtomicBoolean(true);
        try (FaultyProxy proxy = new FaultyProxy(node.port("local.server.port"))) {
            proxy.use(exchange -> {
                if (exchange.is("add=") && isFirst.getAndSet(false)) {
                    exchange.deliver();
                    direct.add("logins", 10);
                } else {
                    exchange.forward();
                }
            });
            try (RunningExample basics = start(language, ClientExamples.source(language, "Basics"), proxy.url())) {
                assertThat(basics.awaitEnd()).as("%s", basics).isZero();
                assertThat(basics.lines("")).endsWith("not stored: 412");
            }
        }
        assertThat(direct.get("logins").map(Entry::text)).contains("11");
    }

    /** The TTL is so long that only a release can remove the key. */
    @ParameterizedTest
    @EnumSource
    void aServiceDisappearsAtSigterm(ClientLanguage language) throws Exception {
        String key = "services/web/" + language;
        String announcement = switch (language) {
            case JAVA -> "System.out.println(\"registered\");";
            case PYTHON -> "print('registered', flush=True)";
            case JAVASCRIPT -> "console.log('registered');";
        };
        String source = ClientExamples.source(language, "Register").replace("15", "3600")
                .replaceFirst("( +)while \\(?lock", "$1" + announcement + "\n$0");
        try (RunningExample service = start(language, source, url)) {
            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(service.lines("")).contains("registered"));
            assertThat(direct.get(key)).isPresent();
            service.signal("TERM");
            service.awaitEnd();
            assertThat(direct.get(key)).as("%s", service).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void discoveryLeavesOutAKeyThatIsNoLock(ClientLanguage language) throws Exception {
        direct.keys("services/").forEach(direct::delete);
        direct.put("services/web/README", "no address");
        try (var _ = direct.lock("services/web/a", TIMEOUT, "a:80");
                RunningExample discovery = start(language, ClientExamples.source(language, "Discover"), url)) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(discovery.lines("[")).as("%s", discovery).isNotEmpty());
            assertThat(discovery.lines("[").getFirst()).matches("['\"]?a:80['\"]?]");
        }
    }

    @Test
    void aPythonThreadFinishesItsLoopOverAMirrorThatGainsKeys() throws Exception {
        direct.put("config/a", "1");
        String source = ClientExamples.source(ClientLanguage.PYTHON, "Reading a mirror from other threads") + """
                import time
                for added in "config/b", "config/c":
                    unfinished = iter(config)
                    kadmos.Client().put(added, "1")
                    while added not in handle_request():
                        time.sleep(0.05)
                    print(*unfinished)
                """;
        try (RunningExample application = start(ClientLanguage.PYTHON, source, url)) {
            assertThat(application.awaitEnd()).as("%s", application).isZero();
            assertThat(application.lines("")).containsExactly("config/a", "config/a config/b");
        }
    }

    @Test
    void theHandlersOfAPythonProgramFailOnceItsMirrorHasEnded() throws Exception {
        direct.put("config/a", "1");
        String source = ClientExamples.source(ClientLanguage.PYTHON, "Reading a mirror from other threads") + """
                import time
                while "config/a" in handle_request():
                    print("served", flush=True)
                    time.sleep(0.2)
                """;
        try (FaultyProxy proxy = new FaultyProxy(node.port("local.server.port"));
                RunningExample application = start(ClientLanguage.PYTHON, source, proxy.url())) {
            await().atMost(TIMEOUT).until(() -> !application.lines("served").isEmpty());
            proxy.use(exchange -> exchange.respond(403, "application/problem+json",
                    "{\"type\":\"/problems/forbidden\",\"status\":403,\"detail\":\"no permission\"}"));
            proxy.disconnect();
            assertThat(application.awaitEnd()).isOne();
            assertThat(application.toString()).contains("the mirror of config/ has ended");
        }
        direct.delete("config/a");
    }

    private static RunningExample start(ClientLanguage language, String source, String nodeUrl) throws IOException {
        return new RunningExample(language.name(),
                launcher.prepare(language, source, Map.of("KADMOS_URL", nodeUrl, "ADDRESS", language.name())), false);
    }
}
