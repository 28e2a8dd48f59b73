package io.kadmos.client;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.kadmos.client.Operation.Result;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.TransactionResponse;
import io.kadmos.format.Json;

/**
 * Operations that take effect together or not at all. Unlike with a single write, the cluster also records a 412 under
 * the {@code Idempotency-Key}. A 412 is therefore final, even if an earlier attempt is still on its way.
 */
final class Transaction {

    private Transaction() {}

    /** Runs operations under their own conditions and further ones. @throws ClientFailure 412 if one does not hold */
    static List<Result> run(Nodes nodes, List<Json> furtherConditions, List<Operation> operations) {
        List<Json> conditions = new ArrayList<>(furtherConditions);
        operations.forEach(operation -> operation.condition().ifPresent(conditions::add));
        byte[] body = Request.utf8(new Json().put("if", conditions)
                .put("then", operations.stream().map(Operation::unconditionalLine).toList()).toString());
        TransactionResponse response = operations.stream().anyMatch(Operation::isWrite)
                ? TransactionResponse.ofWriting(nodes, body)
                : TransactionResponse.ofReading(nodes, body);
        if (!response.failed().isEmpty()) {
            throw new ClientFailure(412, "/problems/precondition-failed", response.describeFailed());
        }
        List<Json> results = response.results();
        return IntStream.range(0, operations.size()).mapToObj(i -> result(operations.get(i), results.get(i))).toList();
    }

    private static Result result(Operation operation, Json fields) {
        return new Result(Entry.within(operation.key(), fields).orElse(null),
                fields.has("etag") ? fields.text("etag") : null, null);
    }
}
