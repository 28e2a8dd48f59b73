package io.kadmos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.cli.common.Failure;

/** {@code kadmos status --wait} against a server that reports a sequence of states. */
final class StatusWaitTest {

    private static final String DONE = "Every key is fully replicated.";
    private static final String CONFIRMED = "\"replicated\": true";
    private static final String UNCONFIRMED = "\"unconfirmedSlots\": 5, \"waitingFor\": [\"b\"],"
            + " \"firstUnconfirmed\": {\"node\": \"b\", \"slot\": 17}";
    private static final State REPLICATED = new State(0, true, "active active active");

    /**
     * @param nodes the state of each node, separated by spaces
     * @param isCatchingUp null for a version that does not report it
     * @param other the name of each node in the list; the server itself is "a"
     */
    private record State(int underReplicated, boolean isSettled, String nodes, @Nullable Boolean isCatchingUp,
            String other) {

        State(int underReplicated, boolean isSettled, String nodes) {
            this(underReplicated, isSettled, nodes, false, "a");
        }
    }

    @Test
    void exitsWith4IfAReplicaDoesNotConfirmItsCopies() throws IOException {
        Invocation status = status(List.of(REPLICATED), List.of(UNCONFIRMED), "--wait=1");

        assertThat(status.exitCode()).isEqualTo(Failure.CONDITION_FAILED);
        assertThat(status.err()).contains("the copies of 5 slots are not confirmed by b", "slot 17 on b",
                "\"Missing rows\" in recovery.md");
    }

    @Test
    void oneUrlAndAShortLimitSufficeIfTheReplicasConfirm() throws IOException {
        Invocation status = status(List.of(new State(0, true, "active active active", true, "b")),
                List.of(UNCONFIRMED, UNCONFIRMED, CONFIRMED), "--wait=1");

        assertThat(status.succeeded()).contains(DONE);
        assertThat(status.err()).isEmpty();
    }

    @Test
    void printsAWeakerSentenceWithoutEvidence() throws IOException {
        assertThat(List.of(status(List.of(REPLICATED), List.of(CONFIRMED), "--wait=0"),
                status(List.of(REPLICATED), "--wait=9"))).map(Invocation::succeeded)
                .allMatch(out -> out.contains("Every slot has its replicas.") && !out.contains(DONE));
    }

    @Test
    void exitsWith4WhileANodeFetchesTheWritesThatItHasMissed() throws IOException {
        Invocation status = status(List.of(new State(0, true, "active active active", true, "a")), "--wait=0");

        assertThat(status.exitCode()).isEqualTo(Failure.CONDITION_FAILED);
        assertThat(status.err()).contains("a is fetching the writes that it has missed");
    }

    @Test
    void waitsLongEnoughToNoticeTheDeathOfANodeThatItCannotAsk() throws IOException {
        State unnoticed = new State(0, true, "active active active", false, "b");
        Invocation status = status(List.of(unnoticed, new State(8, true, "active active suspect")), "--wait=2");

        assertThat(status.exitCode()).isEqualTo(Failure.CONDITION_FAILED);
        assertThat(status(List.of(unnoticed), "--wait=0").err()).contains("no URL reaches b");
    }

    @Test
    @Tag("long")
    void alsoWaitsForANodeThatItCannotAskAfterALongCopy() throws IOException {
        List<State> states = new ArrayList<>(Collections.nCopies(16, new State(8, false, "active active active")));
        states.addAll(List.of(new State(0, true, "active active active", false, "b"), REPLICATED));

        assertThat(status(states, "--wait=600").err()).contains("were not compared").doesNotContain("no URL reaches");
    }

    @Test
    void waitsUntilTheCopiesAreRebuilt() throws IOException {
        Invocation status = status(List.of(new State(8, false, "active active active"), REPLICATED),
                List.of(CONFIRMED), "--wait=600");

        assertThat(status.succeeded()).contains("is healthy", DONE);
        assertThat(status.err()).contains("Waiting: 8 of 8 slots have too few copies");
    }

    @ParameterizedTest
    @CsvSource({"8, true, active active, Add a node", "0, false, active active active, data is moving",
            "0, true, active active active draining, is draining", "0, true, active active suspect, does not respond"})
    void exitsWith4IfTheTimeEnds(int underReplicated, boolean isSettled, String nodes, String reason)
            throws IOException {
        Invocation status = status(List.of(new State(underReplicated, isSettled, nodes)), "--wait=0");

        assertThat(status.exitCode()).isEqualTo(Failure.CONDITION_FAILED);
        assertThat(status.err()).contains("not fully replicated", reason);
        assertThat(status.out()).contains("NODE").doesNotContain(DONE);
    }

    @Test
    void aClusterWithTooFewNodesFailsOnlyWithTheOption() throws IOException {
        List<State> small = List.of(new State(8, true, "active"));

        assertThat(status(small).succeeded()).doesNotContain(DONE);
        assertThat(status(small, "--wait=1").exitCode()).isEqualTo(Failure.CONDITION_FAILED);
    }

    @Test
    void printsOnlyTheObjectWithJson() throws IOException {
        assertThat(status(List.of(REPLICATED), "--wait=0", "--json").succeeded()).hasLineCount(1)
                .contains("\"healthy\":true");
    }

    @Test
    void rejectsANegativeTime() throws IOException {
        assertThat(status(List.of(REPLICATED), "--wait=-1").exitCode()).isEqualTo(Failure.USAGE);
    }

    /** Runs the command against a version without replication checks. */
    private static Invocation status(List<State> states, String... options) throws IOException {
        return status(states, List.of(), options);
    }

    /** Each poll gets the next state, until the last one. A check makes progress only if its ID is sent back. */
    private static Invocation status(List<State> states, List<String> checks, String... options) throws IOException {
        AtomicInteger progress = new AtomicInteger();
        AtomicInteger polls = new AtomicInteger();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            State state = states.get(Math.min(polls.get(), states.size() - 1));
            switch (exchange.getRequestURI().getPath()) {
                case "/cluster" -> respond(exchange, 200, """
                        {"cluster": {"name": "test"}, "self": {"name": "a"}, "replicationFactor": 3, "settled": %b,
                         "slots": {"total": 8, "active": 8, "underReplicated": %d, "withoutQuorum": 0}%s}
                        """.formatted(state.isSettled(), state.underReplicated(),
                        state.isCatchingUp() == null ? "" : ", \"catchingUp\": " + state.isCatchingUp()));
                case "/cluster/nodes" -> {
                    polls.incrementAndGet();
                    respond(exchange, 200, Stream.of(state.nodes().split(" ", -1))
                            .map(each -> "{\"id\": \"a\", \"name\": \"%s\", \"state\": \"%s\", \"slots\": 8}"
                                    .formatted(state.other(), each))
                            .collect(Collectors.joining(",", "{\"nodes\": [", "]}")));
                }
                case String path when path.equals("/cluster/replication") && !checks.isEmpty() -> {
                    int step = "id=7".equals(exchange.getRequestURI().getQuery()) ? progress.incrementAndGet() : 0;
                    respond(exchange, 200, "{\"id\": \"7\", " + checks.get(Math.min(step, checks.size() - 1)) + "}");
                }
                default -> respond(exchange, 404, "{}");
            }
        });
        server.start();
        try {
            return Invocation.of(Map.of("KADMOS_URL", "http://127.0.0.1:" + server.getAddress().getPort()),
                    Stream.concat(Stream.of("status"), Stream.of(options)).toArray(String[]::new));
        } finally {
            server.stop(0);
        }
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
        }
    }
}
