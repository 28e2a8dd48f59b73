package io.kadmos.testing.load;

import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.Version;
import io.kadmos.simulation.checkers.Attempt;
import io.kadmos.simulation.checkers.Attempt.Action;
import io.kadmos.simulation.checkers.Attempt.Condition;
import io.kadmos.simulation.checkers.Attempt.Outcome;

/**
 * Makes single attempts through gateways and records each outcome. The outcome of a write is unknown if the response
 * says so, or if the connection fails after it was established.
 */
public final class KeyValueClient implements AutoCloseable {

    private static final JsonMapper JSON = new JsonMapper();
    /** A retry must have the bytes of the first attempt, so the content type has the number of the attempt. */
    private static final String ATTEMPT = "application/x-attempt-";

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(1)).build();
    private final ObservedHistory history;
    private final Pauses pauses;
    private final Map<Integer, String> bodies = new ConcurrentHashMap<>();
    private final Map<String, Integer> unanswered = new ConcurrentSkipListMap<>();

    KeyValueClient(ObservedHistory history, Pauses pauses) {
        this.history = history;
        this.pauses = pauses;
    }

    /** The HTTP port of a node. */
    @FunctionalInterface
    public interface Gateway {

        HttpRequest.Builder request(String path);
    }

    /** Makes one attempt, without retrying. */
    Outcome attempt(Gateway gateway, String key, Action action) throws InterruptedException {
        int number = history.nextNumber();
        if (action instanceof Action.Put put) {
            bodies.put(number, put.op().hex());
        }
        HttpRequest request = request(gateway.request("/kv/" + key), action, number);
        long calledAt = System.nanoTime();
        Outcome outcome = outcome(request, action);
        long now = System.nanoTime();
        long endedAt = outcome instanceof Outcome.Unknown ? Attempt.NEVER : now;
        history.add(key, new Attempt(number, calledAt, endedAt, action, outcome));
        pauses.requestEnded(calledAt, now, identifiesItself(outcome));
        return outcome;
    }

    /** The number of attempts without a definite result, by cause. */
    Map<String, Integer> unanswered() {
        return unanswered;
    }

    /** Aborts the requests in flight. */
    @Override
    public void close() {
        http.shutdownNow();
    }

    /** Whether the outcome is a definite result that needs no retry. */
    static boolean identifiesItself(Outcome outcome) {
        return !(outcome instanceof Outcome.Unknown || outcome instanceof Outcome.NeverHappened);
    }

    private static HttpRequest request(HttpRequest.Builder to, Action action, int number) {
        return switch (action) {
            case Action.Get() -> to.build();
            case Action.Put(var op, var condition, _) -> named(to, op, condition)
                    .header("Content-Type", ATTEMPT + number).PUT(BodyPublishers.ofString(op.hex())).build();
            case Action.Delete(var op, var condition) -> named(to, op, condition).DELETE().build();
        };
    }

    private static HttpRequest.Builder named(HttpRequest.Builder to, OpId op, Condition condition) {
        to.header("Idempotency-Key", op.hex());
        return switch (condition) {
            case Condition.None() -> to;
            case Condition.Match(var version) -> to.header("If-Match", '"' + version.text() + '"');
            case Condition.MatchAny() -> to.header("If-Match", "*");
            case Condition.NoMatch(var version) -> to.header("If-None-Match", '"' + version.text() + '"');
            case Condition.Absent() -> to.header("If-None-Match", "*");
        };
    }

    private Outcome outcome(HttpRequest request, Action action) throws InterruptedException {
        try {
            return outcome(http.send(request, BodyHandlers.ofString()), action);
        } catch (ConnectException | HttpConnectTimeoutException e) {
            unanswered("not connected");
            return new Outcome.NeverHappened();
        } catch (IOException e) {
            unanswered("connection broken");
            return new Outcome.Unknown(Optional.empty());
        }
    }

    private int attemptOf(HttpResponse<String> response) {
        int number = Integer.parseInt(response.headers().firstValue("Content-Type").orElseThrow().replace(ATTEMPT, ""));
        if (!response.body().equals(bodies.get(number))) {
            throw new AssertionError("attempt " + number + " has not written " + response.body());
        }
        return number;
    }

    private Outcome outcome(HttpResponse<String> response, Action action) {
        Optional<Version> version = version(response);
        return switch (response.statusCode()) {
            case 200 -> new Outcome.Found(attemptOf(response), version.orElseThrow());
            case 404 -> new Outcome.Nothing();
            case 201 -> new Outcome.Written(version.orElseThrow(), true);
            case 204 -> action instanceof Action.Delete
                    ? new Outcome.Removed()
                    : new Outcome.Written(version.orElseThrow(), false);
            case 412 -> new Outcome.Failed(version);
            case 503 -> unavailable(JSON.readTree(response.body()));
            default -> throw new AssertionError(action + " is answered " + response + " " + response.body());
        };
    }

    private Outcome unavailable(JsonNode problem) {
        unanswered(problem.path("detail").asString(""));
        return problem.path("outcome").asString("").equals("not-applied")
                ? new Outcome.NeverHappened()
                : new Outcome.Unknown(problem.optional("version").map(JsonNode::asString).flatMap(Version::parse));
    }

    private void unanswered(String why) {
        unanswered.merge(why, 1, Integer::sum);
    }

    private static Optional<Version> version(HttpResponse<String> response) {
        return response.headers().firstValue("ETag").map(tag -> tag.substring(1, tag.length() - 1))
                .map(text -> Version.parse(text).orElseThrow());
    }
}
