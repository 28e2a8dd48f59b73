package io.kadmos.dht.register.transaction;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.Conditions;

/**
 * Comparisons, and two lists of steps of which one runs atomically with them (protocol.md §13). Immutable.
 *
 * @param then runs if all comparisons hold
 * @param retry the ID under which the result is stored for retries; null to store none
 */
public record Transaction(List<Comparison> comparisons, List<Step> then, List<Step> otherwise, @Nullable OpId retry) {

    /** The limit on different keys, and on the length of each list. */
    public static final int MAX_KEYS = 128;
    public static final int MAX_VALUE_BYTES = 64 << 10;
    /** The limit on the keys and values of all lists, together with the values that the gets return. */
    public static final int MAX_BYTES = 512 << 10;

    /** Copies the lists. */
    public Transaction {
        comparisons = List.copyOf(comparisons);
        then = List.copyOf(then);
        otherwise = List.copyOf(otherwise);
    }

    /** A condition on the version of a key. */
    public record Comparison(Key key, Conditions conditions) {}

    /** An operation on one key. It sees the effects of the earlier steps. A list may write each key only once. */
    public sealed interface Step {

        Key key();

        /** Reads the key. */
        record Get(Key key) implements Step {}

        /**
         * Sets the value.
         *
         * @param timeToLive starts at the commit; null for none
         * @param keepsExpiry whether an existing value passes its expiry on instead
         */
        record Put(Key key, Body body, @Nullable Duration timeToLive, boolean keepsExpiry) implements Step {}

        /** Removes the value. */
        record Delete(Key key) implements Step {}

        /** Stands for a put whose value the key already has, and writes nothing. */
        record Keep(Key key, Body body) implements Step {}
    }

    /** All keys that the transaction names, each once, in the order of their first use. */
    public SequencedSet<Key> keys() {
        SequencedSet<Key> keys = new LinkedHashSet<>();
        comparisons.forEach(comparison -> keys.add(comparison.key()));
        steps().forEach(step -> keys.add(step.key()));
        return keys;
    }

    /** The steps of both lists. */
    public Stream<Step> steps() {
        return Stream.concat(then.stream(), otherwise.stream());
    }

    /** The size of the request, as it counts against {@link #MAX_BYTES}. */
    public int bytes() {
        return comparisons.stream().mapToInt(comparison -> comparison.key().length()).sum()
                + steps().mapToInt(Transaction::bytes).sum();
    }

    /** What a step adds to the size of the request. */
    public static int bytes(Step step) {
        return step.key().length() + (step instanceof Step.Put put ? put.body().value().length() : 0);
    }
}
