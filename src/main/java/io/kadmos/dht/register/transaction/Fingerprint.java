package io.kadmos.dht.register.transaction;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Conditions.Tags;
import io.kadmos.dht.register.transaction.Transaction.Comparison;
import io.kadmos.dht.register.transaction.Transaction.Step;

/**
 * Tells a retry from another transaction with the same retry ID (protocol.md X7). It is a sum over the elements of the
 * three lists, so their order has no effect. It never changes, because a retry may reach a node of another version.
 */
final class Fingerprint {

    private Fingerprint() {}

    static long of(Transaction transaction) {
        return transaction.comparisons().stream().mapToLong(Fingerprint::of).sum() + of("then", transaction.then())
                + of("else", transaction.otherwise());
    }

    private static long of(Comparison comparison) {
        return term(Bytes.EMPTY, "if", comparison.key().text(), text(comparison.conditions().ifMatch()),
                text(comparison.conditions().ifNoneMatch()), String.valueOf(comparison.lease()));
    }

    private static String text(@Nullable Tags tags) {
        return switch (tags) {
            case null -> "none";
            case Tags.Any() -> "*";
            case Tags.OneOf(var versions) ->
                versions.stream().map(Version::text).sorted().collect(Collectors.joining());
        };
    }

    private static long of(String list, List<Step> steps) {
        return steps.stream().mapToLong(step -> switch (step) {
            case Step.Get(var key) -> term(Bytes.EMPTY, list, key.text(), "get");
            case Step.Delete(var key) -> term(Bytes.EMPTY, list, key.text(), "delete");
            case Step.Put(var key, var body, var timeToLive, boolean keepsExpiry) ->
                term(body.value(), list, key.text(), body.contentType(), body.contentEncoding(),
                        String.valueOf(timeToLive), String.valueOf(keepsExpiry));
            case Step.Keep _ -> throw new IllegalArgumentException("only a review keeps a value");
        }).sum();
    }

    /** A checksum is linear, so without the square two keys that exchange their values would too often keep the sum. */
    private static long term(Bytes value, String... fields) {
        CRC32C checksum = new CRC32C();
        for (String field : fields) {
            checksum.update(field.getBytes(StandardCharsets.UTF_8));
            checksum.update(0);
        }
        checksum.update(value.array());
        return checksum.getValue() * checksum.getValue();
    }
}
