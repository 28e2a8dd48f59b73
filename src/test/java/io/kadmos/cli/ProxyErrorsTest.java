package io.kadmos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.testing.FaultyProxy;
import io.kadmos.testing.FaultyProxy.Script;

/** Commands that wait, behind a proxy that has no backend for a while. The proxy also plays the node. */
@Timeout(60)
final class ProxyErrorsTest {

    private static final Script NOT_FOUND = exchange -> exchange.respond(404, "text/plain", "page not found");
    private static final Script ERROR = exchange -> exchange.respond(500, "text/html", "<h1>Error</h1>");
    private static final Script END = exchange -> exchange.respond(403, "application/problem+json",
            "{\"type\":\"/problems/forbidden\",\"detail\":\"the last response\"}");

    @Test
    void aWatchContinuesOnceItHasReachedANode() throws IOException {
        Invocation watch = run("watch", List.of(put("a"), NOT_FOUND, ERROR, put("b"), END));
        assertThat(watch.out().lines()).containsExactly("put a", "put b");
        assertThat(watch.err()).contains("status 404", "status 500", "the last response");
    }

    @Test
    void aLockKeepsWaitingOnceItHasReachedANode() throws IOException {
        Script taken = exchange -> exchange.respond(423, "text/plain\r\nKadmos-Ticket: 1", "");
        assertThat(run("lock k --wait 10m -- true", List.of(taken, NOT_FOUND, ERROR, END)).err())
                .contains("status 404", "status 500", "the last response");
    }

    @ParameterizedTest
    @ValueSource(strings = {"watch", "watch --retry-for forever", "lock k --wait 10m -- true"})
    void aWrongUrlFailsAtOnce(String command) throws IOException {
        assertThat(run(command, List.of(NOT_FOUND, END)).err()).contains("must be the client port")
                .doesNotContain("retrying");
    }

    @Test
    void aWatchEndsAfterItsRetryTimeUnlessThatIsForever() throws IOException {
        List<Script> responses = List.of(put("a"), NOT_FOUND, put("b"), END);
        assertThat(run("watch --retry-for 0", responses).out().lines()).containsExactly("put a");
        assertThat(run("watch --retry-for forever", responses).out().lines()).containsExactly("put a", "put b");
    }

    @Test
    void aWatchWithInitialRejectsANodeThatIgnoresIt() throws IOException {
        Invocation watch = run("watch --initial", List.of(put("a"), END));
        assertThat(watch.out()).isEmpty();
        assertThat(watch.err()).contains("Kadmos-Initial");
    }

    @Test
    void aSnapshotIsNeverAnOrdinaryListing() throws IOException {
        Invocation list = run("list --snapshot",
                List.of(exchange -> exchange.respond(200, "application/json", "{\"keys\":[{\"key\":\"a\"}]}")));
        assertThat(list.out()).isEmpty();
        assertThat(list.err()).contains("Kadmos-Consistency");
    }

    private static Script put(String key) {
        return exchange -> exchange.respond(200, "text/event-stream",
                "id: 1\nevent: put\ndata: {\"key\":\"" + key + "\"}\n\n");
    }

    /** The last response is repeated. */
    private static Invocation run(String command, List<Script> responses) throws IOException {
        try (FaultyProxy proxy = new FaultyProxy(0)) {
            AtomicInteger next = new AtomicInteger();
            proxy.use(
                    exchange -> responses.get(Math.min(next.getAndIncrement(), responses.size() - 1)).handle(exchange));
            return Invocation.of(Map.of("KADMOS_URL", proxy.url()), command.split(" "));
        }
    }
}
