package io.kadmos.dht.register;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The part of the prefix policies that replicas need. Immutable and thread-safe.
 *
 * @param hash identifies the complete policies, so that nodes can compare them
 * @param cacheSizes the prefixes to count, none of which contains another, each with its cache size or 0
 * @param cacheReserve the share of a node's capacity that caches must leave free
 */
public record PrefixRules(long hash, SortedMap<String, Long> cacheSizes, double cacheReserve) {

    public static final PrefixRules NONE = new PrefixRules(0, new TreeMap<>(), 0);

    /** Copies the map. */
    public PrefixRules {
        cacheSizes = Collections.unmodifiableSortedMap(new TreeMap<>(cacheSizes));
    }
}
