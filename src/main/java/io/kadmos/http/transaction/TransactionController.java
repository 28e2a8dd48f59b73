package io.kadmos.http.transaction;

import com.fasterxml.jackson.annotation.JsonInclude;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.access.ClientNetwork;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.transaction.Transaction;
import io.kadmos.dht.register.transaction.TransactionOutcome.Committed;
import io.kadmos.dht.register.transaction.TransactionOutcome.Result;
import io.kadmos.http.batch.BatchOperationReader;
import io.kadmos.http.common.BodyReader;
import io.kadmos.http.common.BodyRules;
import io.kadmos.http.common.Exchange;
import io.kadmos.http.common.FrontEndRequests;
import io.kadmos.http.common.KeyPath;
import io.kadmos.http.common.RequestHeaders;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.TransactionService;
import io.kadmos.service.api.Requester;
import io.kadmos.service.limits.Reserved;

/** Handles {@code POST /txn}. Thread-safe; runs on the request thread. */
@RestController
record TransactionController(TransactionService service, BatchOperationReader.Parts batch, FrontEndRequests requests,
        JsonMapper json) {

    /** The largest transaction still fits if JSON escapes every one of its bytes. */
    private static final int MAX_BODY_BYTES = 4 << 20;
    private static final List<String> CONDITIONS = List.of("If-Match", "If-None-Match", "If-Unmodified-Since");
    private static final Map<String, Object> NOT_RUN = Map.of("status", HttpServletResponse.SC_CONFLICT, "detail",
            "this operation was not run, because the first request with this Idempotency-Key did not have it; a"
                    + " different transaction must have a new Idempotency-Key");

    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record Response(@Nullable List<Failed> failed, List<Map<String, Object>> results) {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record Failed(int index, String key, @Nullable String etag) {}

    @PostMapping(KeyPath.TRANSACTIONS)
    void run(HttpServletRequest request, HttpServletResponse response) throws IOException {
        requests.serve(request, response, this::handle);
    }

    private void handle(Exchange exchange) throws IOException {
        HttpServletRequest request = exchange.request();
        check(request);
        Optional<String> idempotencyKey = RequestHeaders.idempotencyKey(request);
        try (Reserved<Bytes> body = read(request)) {
            Transaction transaction;
            Reserved<Committed> committed;
            try (Reserved<Requester> admitted = service.admitBody(exchange.requester(), body.get())) {
                transaction = TransactionParser.parse(json, batch.parser(), body.get());
                batch.rate().countTransaction(ClientNetwork.of(request.getRemoteAddr()), transaction.keys().size());
                committed = service.run(admitted.get(), transaction, idempotencyKey);
            }
            try (committed) { // a slow reader holds no capacity
                respond(transaction, committed.get(), exchange.response());
            }
        }
    }

    private static void check(HttpServletRequest request) {
        CONDITIONS.stream().filter(name -> request.getHeader(name) != null).findFirst().ifPresent(name -> {
            throw new Problem(Kind.BAD_REQUEST, name + " is not supported on a transaction; add a condition to \"if\"");
        });
        if (request.getHeader("Content-Encoding") != null) {
            throw new Problem(Kind.UNSUPPORTED_MEDIA_TYPE, "a transaction must have no Content-Encoding");
        }
        BodyRules.requireLength(request);
    }

    private Reserved<Bytes> read(HttpServletRequest request) throws IOException {
        try {
            return new BodyReader(MAX_BODY_BYTES, batch.admission()).read(request);
        } catch (Problem problem) {
            throw problem.kind() == Kind.VALUE_TOO_LARGE
                    ? problem.withDetail("the body of a transaction must be at most " + MAX_BODY_BYTES + " bytes")
                    : problem;
        }
    }

    private void respond(Transaction transaction, Committed committed, HttpServletResponse response)
            throws IOException {
        Replay replay = new Replay(transaction, committed);
        List<Failed> failed = (committed.isReplay() ? replay.failed() : committed.failed()).stream()
                .map(each -> new Failed(each.index(), each.key().text(),
                        each.current().map(Version::text).orElse(null)))
                .toList();
        List<Map<String, Object>> results = committed.isReplay()
                ? replay.results().stream().map(each -> each.map(this::members).orElse(NOT_RUN)).toList()
                : committed.results().stream().map(this::members).toList();
        byte[] body = json.writeValueAsBytes(new Response(failed.isEmpty() ? null : failed, results));
        response.setStatus(failed.isEmpty() ? HttpServletResponse.SC_OK : HttpServletResponse.SC_PRECONDITION_FAILED);
        if (committed.isReplay()) {
            response.setHeader("Idempotent-Replayed", "true");
        }
        response.setHeader("Cache-Control", "no-store");
        response.setContentType("application/json");
        response.setContentLength(body.length);
        response.getOutputStream().write(body);
    }

    private Map<String, Object> members(Result result) {
        return switch (result) {
            case Result.Got(_, var value) -> value.isEmpty()
                    ? Map.of("status", HttpServletResponse.SC_NOT_FOUND)
                    : batch.format().members(value);
            case Result.Stored(_, var applied) -> batch.format().members(false, applied);
            case Result.Deleted(_, var applied) -> batch.format().members(true, applied);
        };
    }
}
