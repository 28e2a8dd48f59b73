package io.kadmos.dht.register;

import java.util.List;
import java.util.Map;
import java.util.SequencedCollection;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;

/**
 * A page of a slot's keys in row order, after the key at which the listing started. The page includes every key in its
 * range that was written before the listing started (protocol.md R17). It may also include keys whose values are
 * deleted or were never chosen; only a read shows what a key holds. Immutable and thread-safe.
 *
 * @param keys client keys, excluding internal keys (protocol.md R19, L1)
 * @param corrupt the keys in the range whose rows are corrupt on some member, including internal keys
 * @param hasGaps whether keys may be missing because too many members cannot read some of their rows
 * @param last the end of the range if the slot may have more keys; otherwise null
 * @param values the values of the keys that need no read; only a page of a snapshot has any (protocol.md K3)
 */
public record KeyPage(List<Key> keys, Set<Key> corrupt, boolean hasGaps, @Nullable Key last,
        Map<Key, Read.Value> values) implements ListOutcome {

    /** Copies the keys. */
    public KeyPage {
        keys = List.copyOf(keys);
        corrupt = Set.copyOf(corrupt);
        values = Map.copyOf(values);
    }

    /** A page without values. */
    public KeyPage(List<Key> keys, Set<Key> corrupt, boolean hasGaps, @Nullable Key last) {
        this(keys, corrupt, hasGaps, last, Map.of());
    }

    /** A page of listed keys, some of which are corrupt. */
    public static KeyPage of(SequencedCollection<Key> range, Set<Key> corrupt, boolean more) {
        return new KeyPage(range.stream().filter(key -> !key.isInternal()).toList(),
                range.stream().filter(corrupt::contains).collect(Collectors.toSet()), false,
                more ? range.getLast() : null);
    }

    /** Whether the slot may have more keys. */
    public boolean more() {
        return last != null;
    }

    /** The same page, in which keys may be missing. */
    public KeyPage withGaps() {
        return new KeyPage(keys, corrupt, true, last);
    }
}
