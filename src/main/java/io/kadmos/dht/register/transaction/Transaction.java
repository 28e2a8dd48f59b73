package io.kadmos.dht.register.transaction;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.RangePage.Found;

/**
 * Comparisons, and two lists of steps of which one runs atomically with them (protocol.md §13). Immutable.
 *
 * @param then runs if all comparisons hold
 * @param retry the ID under which the result is stored for retries; null to store none
 */
public record Transaction(List<Comparison> comparisons, List<Step> then, List<Step> otherwise, @Nullable OpId retry) {

    /** The limit on different keys, and on the length of each list. */
    public static final int MAX_KEYS = 128;
    /** The limit on the keys and values of all lists, together with the values that the gets return. */
    public static final int MAX_BYTES = 512 << 10;

    /** Copies the lists. */
    public Transaction {
        comparisons = List.copyOf(comparisons);
        then = List.copyOf(then);
        otherwise = List.copyOf(otherwise);
    }

    /**
     * A condition on the version of a key, on its lease, or on both.
     *
     * @param lease the key must be a lock with this lease; null to accept any value
     */
    public record Comparison(Key key, Conditions conditions, @Nullable String lease) {

        public Comparison(Key key, Conditions conditions) {
            this(key, conditions, null);
        }

        /** Whether the condition holds for the key's value, which is empty if it has none. */
        boolean holds(Optional<Found> value) {
            return conditions.hold(value.map(Found::version)) && (lease == null
                    || value.filter(found -> Marks.parse(found.contentType()).holdsLease(lease)).isPresent());
        }
    }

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

    /** Whether either list has a put or a delete. */
    public boolean mayWrite() {
        return writes(then) || writes(otherwise);
    }

    static boolean writes(List<Step> steps) {
        return !steps.stream().allMatch(Step.Get.class::isInstance);
    }

    /** The key that needs no lock: the first one with a lease condition that neither list writes (protocol.md X11). */
    Optional<Key> guard() {
        return comparisons.stream().filter(comparison -> comparison.lease() != null).map(Comparison::key)
                .filter(key -> steps().noneMatch(step -> step.key().equals(key) && !(step instanceof Step.Get)))
                .findFirst();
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
