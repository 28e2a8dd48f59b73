package io.kadmos.dht.record;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * The scope of a listing: a key range, or the parts of it that the client may read. Immutable.
 *
 * @param parts disjoint, non-empty ranges in key order
 */
public record KeyRanges(List<KeyRange> parts) {

    /** Omits empty ranges. */
    public KeyRanges {
        parts = parts.stream().filter(part -> !part.isEmpty()).toList();
    }

    /** The keys of a range that begin with one of these prefixes. */
    public static KeyRanges of(KeyRange range, Collection<String> prefixes) {
        List<KeyRange> parts = new ArrayList<>();
        prefixes.stream().flatMap(prefix -> range.within(prefix).stream())
                .sorted(Comparator.comparing(KeyRange::prefix, KeyRange::compare)).forEach(part -> {
                    if (parts.isEmpty() || KeyRange.compare(part.prefix(), parts.getLast().end()) >= 0) {
                        parts.add(part);
                    }
                });
        return new KeyRanges(parts);
    }

    /** Whether there can be no key. */
    public boolean isEmpty() {
        return parts.isEmpty();
    }

    /**
     * The first part.
     *
     * @throws java.util.NoSuchElementException if there is none
     */
    public KeyRange first() {
        return parts.getFirst();
    }

    /** The rest of these ranges, starting at a position. */
    public KeyRanges from(Bytes point) {
        return new KeyRanges(parts.stream().map(part -> part.from(point)).toList());
    }

    /** The rest of these ranges after a key or folder, which need not exist. */
    public KeyRanges after(String keyOrFolder) {
        return new KeyRanges(parts.stream().map(part -> part.after(keyOrFolder)).toList());
    }
}
