package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.http.RunningGateway;
import io.kadmos.testing.FaultyProxy;
import io.kadmos.testing.FreePorts;
import io.kadmos.testing.ManualPage;
import io.kadmos.testing.Tool;

/** The manual's rate limiter for {@code fetch}. Its first node is down, and its second one loses responses. */
@Tag("long")
final class RateLimiterIT {

    @AutoClose
    private static RunningGateway node;

    @TempDir
    private Path directory;

    @BeforeAll
    static void startNode() {
        node = RunningGateway.start("--server.address=127.0.0.1");
    }

    @Test
    void countsARetriedRequestOnce() throws Exception {
        assertThat(decisions("alice", FaultyProxy.Exchange::deliver)).contains("decisions: true true false");
        assertThat(node.get("/kv/limits/alice").body()).isEqualTo("3");
    }

    @Test
    void readsTheCounterIfARetryReturnsNoSum() throws Exception {
        assertThat(decisions("bob", exchange -> {
            exchange.deliver();
            if (exchange.is("POST")) {
                node.send("POST", "/kv/limits/bob?add=10", "");
            }
        })).contains("decisions: false false false");
        assertThat(node.get("/kv/limits/bob").body()).isEqualTo("33");
    }

    private String decisions(String user, FaultyProxy.Script second) throws Exception {
        int port = node.port("local.server.port");
        try (FaultyProxy losing = new FaultyProxy(port)) {
            losing.use(second);
            String example = ManualPage.examples("Rate limiter", "js", 1).getFirst()
                    .replace("host-0:8080", "127.0.0.1:" + FreePorts.draw()).replace("http://host-1:8080", losing.url())
                    .replace("host-2:8080", "127.0.0.1:" + port).replace("timeout(3000)", "timeout(60000)")
                    .replace("initialTtl=1m", "initialTtl=1h");
            Path program = Files.writeString(directory.resolve("limiter.mjs"), example
                    + "console.log('decisions:', await allow('%1$s'), await allow('%1$s'), await allow('%1$s'));"
                            .formatted(user));
            return Tool.named("node").run(program.toString()).succeeded();
        }
    }
}
