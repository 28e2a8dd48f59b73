package io.kadmos.client;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

import io.kadmos.client.Operation.Result;
import io.kadmos.client.internal.BatchLines;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Deadline;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.Response;
import io.kadmos.format.Json;

/**
 * The operations that fit into one request. Each attempt sends those that have no final result yet. No key occurs
 * twice, because the retry of an operation would otherwise take effect after a later operation on the same key.
 */
final class Batch {

    private static final int MAX_OPERATIONS = 1000;
    /** No more than a proxy allows by default. A single operation may be larger. */
    private static final int MAX_BYTES = 1 << 20;

    private final Nodes nodes;
    private final List<Line> lines = new ArrayList<>();
    private final Set<String> keys = new HashSet<>();
    private int bytes;
    /** Halved whenever a node with lower limits than the defaults refuses a request. */
    private int maxSent = MAX_OPERATIONS;
    private List<Line> sent = List.of();
    /** Whether the previous attempt was sent, and what has become of the lines in {@link #sent} is not known. */
    private boolean isUnanswered;

    private Batch(Nodes nodes) {
        this.nodes = nodes;
    }

    /** Runs any number of operations. After a request has failed permanently, the rest is not sent. */
    static List<Result> run(Nodes nodes, List<Operation> operations) {
        if (operations.stream().anyMatch(Operation::isCheck)) {
            throw ClientFailure.invalid("a check must be part of a transaction, because a batch is not atomic");
        }
        List<Result> results = new ArrayList<>();
        ClientFailure failure = null;
        while (results.size() < operations.size() && failure == null) {
            Batch batch = new Batch(nodes);
            for (int next = results.size(); next < operations.size() && batch.add(operations.get(next));) {
                next++;
            }
            failure = batch.send();
            for (Line line : batch.lines) {
                results.add(line.result(nodes));
            }
        }
        while (failure != null && results.size() < operations.size()) {
            results.add(failed(new ClientFailure("not sent, because an earlier part of the batch has failed")));
        }
        return List.copyOf(results);
    }

    private static Result failed(ClientFailure failure) {
        return new Result(null, null, new KadmosException(failure));
    }

    private boolean add(Operation operation) {
        Line line = new Line(operation);
        bytes += line.text.length;
        return keys.add(operation.key()) && (lines.isEmpty() || (lines.size() < MAX_OPERATIONS && bytes <= MAX_BYTES))
                && lines.add(line);
    }

    private @Nullable ClientFailure send() {
        Deadline window = nodes.deadlineAfter(Nodes.RETRY_WINDOW);
        try {
            while (lines.stream().anyMatch(line -> line.answer == null)) {
                nodes.resume(() -> request().until(window), response -> read(response, window));
            }
            return null;
        } catch (ClientFailure failure) {
            for (Line line : lines) {
                line.mayBeApplied |= line.answer == null && failure.isOutcomeUnknown();
                line.failure = line.answer == null ? failure : null;
            }
            return failure;
        }
    }

    private Request request() {
        if (isUnanswered) {
            sent.forEach(line -> line.mayBeApplied |= line.answer == null);
        }
        isUnanswered = true;
        sent = lines.stream().filter(line -> line.answer == null).limit(maxSent).toList();
        return BatchLines.request(sent.stream().map(line -> line.text).toList());
    }

    private boolean read(Response response, Deadline window) throws IOException {
        if (response.status() == 413 && sent.size() > 1) {
            maxSent = sent.size() / 2;
            isUnanswered = false;
            return false;
        }
        BufferedReader answers = response.lines(BatchLines.TYPE);
        String reason = null;
        int worst = 0;
        for (Line line : sent) {
            String text = answers.readLine();
            if (text == null) {
                throw new EOFException(Objects.requireNonNullElse(reason, "the response ended before its last result"));
            }
            Json answer = response.parse(text);
            int status = (int) answer.number("status");
            line.mayBeApplied |= answer.text("outcome").equals("unknown");
            // A batch that a proxy has passed on in chunks ends at the limit instead.
            if (Response.isTemporary(status) || answer.text("type").endsWith("/batch-too-large")) {
                reason = answer.text("detail");
                worst = Math.max(worst, status);
            } else {
                line.answer = answer;
                line.isRecognized = !window.hasPassed();
                response.progressed();
            }
        }
        isUnanswered = false;
        if (reason != null) {
            throw new Response.Unavailable(reason, true, worst, Duration.ZERO); // each line has its own outcome
        }
        return true;
    }

    /** One operation, with the same idempotency key in every attempt. */
    private static final class Line {

        private final Operation operation;
        private final byte[] text;
        private @Nullable Json answer;
        private @Nullable ClientFailure failure;
        private boolean mayBeApplied;
        /** Whether the node would have recognized an earlier attempt when it responded. */
        private boolean isRecognized;

        Line(Operation operation) {
            this.operation = operation;
            this.text = BatchLines.encode(operation.line()
                    .put("idempotencyKey", operation.isWrite() ? UUID.randomUUID().toString() : null));
        }

        Result result(Nodes nodes) {
            if (answer == null) {
                ClientFailure cause = Objects.requireNonNull(failure);
                return rejected(cause.status(), cause.type(), cause.reason());
            }
            int status = (int) answer.number("status");
            if (operation.isWrite() && status / 100 == 2) {
                return new Result(null, answer.has("etag") ? answer.text("etag") : null, null);
            }
            if (!operation.isWrite() && (status == 200 || status == 404 || status == 413)) {
                try { // 413 stands for a large value, which needs a request of its own
                    Entry entry = status == 404
                            ? null
                            : Entry.of(nodes, operation.key(), answer).map(Entry::requireValue).orElse(null);
                    return new Result(entry, entry == null ? null : entry.etag(), null);
                } catch (ClientFailure e) {
                    return failed(e);
                }
            }
            return rejected(status, answer.text("type"), answer.text("detail"));
        }

        private Result rejected(int status, String type, String detail) {
            ClientFailure rejection = new ClientFailure(status, type, detail);
            boolean isSettled = status == 412 && isRecognized
                    && Request.namesVersion(operation.line().text("ifMatch"));
            return failed(
                    mayBeApplied && operation.isWrite() && !isSettled ? rejection.withUnknownOutcome() : rejection);
        }
    }
}
