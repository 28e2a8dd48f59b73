package io.kadmos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.testing.FaultyProxy;

/** Commands beside a node that is silent or slow. The proxies respond by themselves. */
@Tag("long")
final class SilentNodeTest {

    private static final String CONFIRMATION = "text/plain\r\nKadmos-Version: 1\r\nKadmos-Replicas: 3";

    /** The first node rejects a command that is still waiting shortly before a full attempt would end. */
    @ParameterizedTest
    @CsvSource({"get k, ''", "get k, /behind-a-proxy", "put k v, ''", "delete k, ''"})
    void aCommandLeavesASilentNodeEarly(String command, String path) throws IOException {
        try (FaultyProxy silent = respondingAfter(9, 403); FaultyProxy healthy = respondingAfter(0, 200)) {
            Map<String, String> urls = Map.of("KADMOS_URL", silent.url() + path + "," + healthy.url());
            assertThat(Invocation.of(urls, command.split(" "))).returns("", Invocation::err)
                    .returns(0, Invocation::exitCode);
        }
    }

    @Test
    void aSlowNodeGetsAFullAttemptIfTheOtherIsDown() throws IOException {
        try (FaultyProxy slow = respondingAfter(2, 200); FaultyProxy down = respondingAfter(1, 503)) {
            assertThat(Invocation.of(Map.of("KADMOS_URL", slow.url() + "," + down.url()), "get", "k", "--retry-for=1")
                    .succeeded()).isEqualTo("v");
        }
    }

    @Test
    @Timeout(45)
    void aWatchResumesAfterThreeMissingHeartbeats() throws IOException {
        try (FaultyProxy node = new FaultyProxy(0)) {
            node.use(exchange -> {
                if (exchange.header("Last-Event-ID").equals("7")) {
                    exchange.respond(403, "application/problem+json", "{\"detail\":\"resumed\"}");
                } else {
                    exchange.stream("Kadmos-Heartbeat: 1\r\n", "id: 7\n\n");
                }
            });
            assertThat(Invocation.of(Map.of("KADMOS_URL", node.url()), "watch").err()).contains("resumed");
        }
    }

    private static FaultyProxy respondingAfter(int seconds, int status) throws IOException {
        FaultyProxy node = new FaultyProxy(0);
        node.use(exchange -> {
            Thread.sleep(Duration.ofSeconds(seconds));
            exchange.respond(status, CONFIRMATION, "v");
        });
        return node;
    }
}
