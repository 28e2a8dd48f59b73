package io.kadmos.http.transaction;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.register.transaction.Transaction;
import io.kadmos.dht.register.transaction.Transaction.Comparison;
import io.kadmos.dht.register.transaction.Transaction.Step;
import io.kadmos.http.batch.BatchOperation;
import io.kadmos.http.batch.BatchOperationParser;
import io.kadmos.http.common.EntityTags;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.TransactionService;
import io.kadmos.service.api.TransactionPart;
import io.kadmos.service.value.JsonInput;
import io.kadmos.service.value.Lease;
import io.kadmos.service.value.LineMembers;

/**
 * Parses the body of one transaction: {@code {"if":[…],"then":[…],"else":[…]}}. Its operations have the form of batch
 * lines. Unknown fields are rejected, because a misspelled "if" must not make the writes unconditional.
 */
final class TransactionParser {

    private static final Set<String> LISTS = Set.of("if", "then", "else");

    private final BatchOperationParser operations;
    private final List<Comparison> comparisons = new ArrayList<>();
    private final List<Step> then = new ArrayList<>();
    private final List<Step> otherwise = new ArrayList<>();
    private final Set<Key> keys = new HashSet<>();
    private int bytes;

    private TransactionParser(BatchOperationParser operations) {
        this.operations = operations;
    }

    /**
     * Parses a body.
     *
     * @throws Problem if it is malformed or exceeds a limit, which names the operation
     */
    static Transaction parse(JsonMapper json, BatchOperationParser operations, Bytes body) throws IOException {
        TransactionParser read = new TransactionParser(operations);
        try (JsonParser parser = json.createParser(JsonInput.text(body.array()))) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw LineMembers
                        .bad("a transaction must be a JSON object with the lists \"if\", \"then\" and \"else\"");
            }
            Set<String> seen = new HashSet<>();
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String list = parser.currentName();
                if (!LISTS.contains(list) || !seen.add(list)) {
                    throw Problem.invalid(Kind.BAD_REQUEST, "a field", list, "if, then or else, each at most once");
                }
                read.readList(list, parser);
            }
            if (parser.nextToken() != null) {
                throw LineMembers.bad("the body must contain only one JSON object");
            }
        } catch (JacksonException e) {
            throw LineMembers.bad(JsonInput.describe(e));
        }
        return new Transaction(read.comparisons, read.then, read.otherwise, null);
    }

    private void readList(String list, JsonParser parser) throws IOException {
        if (parser.nextToken() != JsonToken.START_ARRAY) {
            throw LineMembers.bad("\"" + list + "\" must be an array");
        }
        for (int index = 0; parser.nextToken() != JsonToken.END_ARRAY; index++) {
            int position = index;
            var _ = new TransactionPart(list, index).check(() -> {
                if (!parser.isExpectedStartObjectToken()) {
                    throw LineMembers.bad("each element must be a JSON object");
                }
                Key key = list.equals("if")
                        ? addComparison(LineMembers.readCondition(parser))
                        : add(LineMembers.readStep(parser), list.equals("then") ? then : otherwise);
                requireWithinLimits(key, position);
                return key;
            });
        }
    }

    private Key addComparison(LineMembers members) {
        Key key = members.text("key").map(operations::key)
                .orElseThrow(() -> LineMembers.bad("a condition must have a \"key\""));
        Optional<String> ifMatch = members.text("ifMatch");
        Optional<String> ifNoneMatch = members.text("ifNoneMatch");
        Optional<Lease> lease = members.text("lease").map(text -> Lease.parse("lease", text));
        if (ifMatch.isEmpty() && ifNoneMatch.isEmpty() && lease.isEmpty()) {
            throw LineMembers.bad("a condition must have \"ifMatch\" or \"ifNoneMatch\", which compare ETags, or"
                    + " \"lease\"");
        }
        members.requireNone();
        comparisons.add(new Comparison(key, EntityTags.conditions(ifMatch, ifNoneMatch),
                lease.map(Lease::text).orElse(null)));
        bytes += key.length();
        return key;
    }

    private Key add(LineMembers members, List<Step> steps) {
        if (Stream.of("ifMatch", "ifNoneMatch", "lease").anyMatch(name -> members.text(name).isPresent())) {
            throw LineMembers.bad("a condition must be an element of \"if\"");
        }
        if (members.text("idempotencyKey").isPresent()) {
            throw LineMembers.bad("an idempotency key must be the Idempotency-Key header of the whole transaction");
        }
        Step step = step(operations.parse(members));
        if (!(step instanceof Step.Get)
                && steps.stream().anyMatch(each -> each.key().equals(step.key()) && !(each instanceof Step.Get))) {
            throw LineMembers.bad("a list must write each key at most once");
        }
        steps.add(step);
        bytes += Transaction.bytes(step);
        return step.key();
    }

    private static Step step(BatchOperation operation) {
        return switch (operation) {
            case BatchOperation.Get(var key) -> new Step.Get(key);
            case BatchOperation.Write(var key, var value, var options, _) -> value == null
                    ? new Step.Delete(key)
                    : new Step.Put(key, value, options.timeToLive(), options.keepsExpiry());
        };
    }

    private void requireWithinLimits(Key key, int index) {
        keys.add(key);
        if (keys.size() > Transaction.MAX_KEYS || index >= Transaction.MAX_KEYS) {
            throw new Problem(Kind.VALUE_TOO_LARGE, "a transaction must have at most " + Transaction.MAX_KEYS
                    + " keys, and as many elements in each list").with("limit", Transaction.MAX_KEYS);
        }
        if (bytes > Transaction.MAX_BYTES) {
            throw TransactionService.tooLarge();
        }
    }
}
