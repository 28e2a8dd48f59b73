package io.kadmos.model;

import static io.kadmos.model.Violation.require;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.transaction.Transaction;
import io.kadmos.dht.register.transaction.TransactionOutcome.Committed;
import io.kadmos.dht.register.transaction.TransactionOutcome.Result;
import io.kadmos.model.Request.Kind;

/** Checks that a transaction is atomic, and that a refusal has a cause. The rules of batch lines check its results. */
record TransactionRules(Exchange exchange) {

    /** The version that all writes of a transaction share. */
    static Optional<Version> versionOf(Committed committed, List<String> written) {
        return committed.results().stream().filter(each -> written.contains(each.key().text()))
                .map(each -> switch (each) {
                    case Result.Stored stored -> stored.applied().version();
                    case Result.Deleted deleted -> deleted.applied().version();
                    case Result.Got _ -> throw new IllegalStateException("each key has one line");
                }).findFirst();
    }

    static List<JsonNode> results(Exchange exchange) {
        return body(exchange).path("results").valueStream().toList();
    }

    private static JsonNode body(Exchange exchange) {
        return JsonMapper.shared().readTree(exchange.response.join().body());
    }

    /**
     * Whether this request has applied the list.
     *
     * @throws Violation if its response is not true
     */
    boolean hasRunThen() {
        boolean isReplay = exchange.response.join().headers().firstValue("Idempotent-Replayed").isPresent();
        require(!isReplay || exchange.request.options().idempotencyKey() != null,
                "exactly the recognized retries are marked", exchange);
        if (exchange.status() == 200 && !isReplay) {
            require(exchange.states.stream().anyMatch(this::explainsResults), "a transaction sees one state", exchange);
            return true;
        }
        require(exchange.changes.isEmpty() || body(exchange).path("outcome").asString("").equals("unknown"),
                "a transaction that did not run has changed nothing", exchange);
        require(isReplay || exchange.hasMetFault || hasCause(), "a refused transaction has a cause", exchange);
        return false;
    }

    private boolean explainsResults(Map<String, Value> state) {
        List<JsonNode> results = results(exchange);
        return IntStream.range(0, results.size()).allMatch(i -> {
            Request line = exchange.request.lines().get(i);
            Value value = state.get(line.key());
            return exchange.holds(line, value) && (line.kind() != Kind.GET
                    || results.get(i).path("etag").asString("").equals(value == null ? "" : value.version()));
        });
    }

    /** An error must name a line that has a policy, lacks a permission, keeps an expiry or has a large value. */
    private boolean hasCause() {
        if (exchange.status() == 412) {
            return exchange.request.isGuarded() // Leases judges a guard
                    || exchange.states.stream().anyMatch(state -> exchange.request.lines().stream()
                            .anyMatch(line -> !exchange.holds(line, state.get(line.key()))));
        }
        String operation = body(exchange).path("operation").asString("");
        if (!operation.startsWith("then[")) {
            return exchange.status() == 401 || (exchange.status() == 503 && exchange.isInterleaved);
        }
        Request line = exchange.request.lines().get(Integer.parseInt(operation.replaceAll("\\D", "")));
        return switch (exchange.status()) {
            case 413 -> exchange.request.lines().stream().mapToInt(this::bytes).sum() > Transaction.MAX_BYTES
                    || exchange.valuesOf(line.key()).anyMatch(value -> value.content().length() > Generator.SMALL);
            case 401, 403 -> !exchange.request.options().token().equals(Tokens.ADMIN) || hasPolicy(line);
            case 503 -> exchange.isInterleaved;
            default -> hasPolicy(line) || (line.kind() == Kind.KEEP && (exchange.wasAbsent(line.key())
                    || exchange.valuesOf(line.key()).anyMatch(value -> value.origin().isLock())));
        };
    }

    /** The most that a line can add to the size of its transaction. */
    private int bytes(Request line) {
        return 2 * Key.MAX_BYTES + (line.kind() == Kind.GET
                ? exchange.valuesOf(line.key()).mapToInt(value -> value.content().length()).max().orElse(0)
                : line.body() == null ? 0 : line.body().length());
    }

    private boolean hasPolicy(Request line) {
        return line.kind() != Kind.GET && exchange.policies.stream().map(file -> file.of(line.key()))
                .anyMatch(policy -> policy.type() != PolicyFile.Mode.PLAIN || policy.hasQuota());
    }
}
