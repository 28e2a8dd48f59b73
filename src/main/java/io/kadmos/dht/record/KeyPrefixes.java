package io.kadmos.dht.record;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

import io.kadmos.dht.id.Key;

/**
 * A small set of prefixes that covers all keys that a gateway's subscribers watch. Nodes report changes to keys with
 * these prefixes, and the gateway filters the changes for each subscriber. Immutable.
 *
 * @param prefixes in byte order; no prefix starts with another
 */
public record KeyPrefixes(List<Bytes> prefixes) {

    /** Enough to keep several ranges separate, but few enough to compare with every written key. */
    public static final int MAX_PREFIXES = 32;
    /** No key at all. */
    public static final KeyPrefixes NONE = new KeyPrefixes(List.of());

    /** Copies the prefixes and checks their number and length. */
    public KeyPrefixes {
        if (prefixes.size() > MAX_PREFIXES || prefixes.stream().anyMatch(prefix -> prefix.length() > Key.MAX_BYTES)) {
            throw new IllegalArgumentException("at most " + MAX_PREFIXES + " prefixes of at most " + Key.MAX_BYTES
                    + " bytes are allowed; got " + prefixes.size() + " prefixes");
        }
        prefixes = List.copyOf(prefixes);
    }

    /** Covers any number of prefixes by truncating them to the greatest length at which few enough remain. */
    public static KeyPrefixes covering(Collection<Bytes> wanted) {
        int fits = 0;
        int tooLong = Key.MAX_BYTES + 1;
        while (tooLong - fits > 1) {
            int length = (fits + tooLong) / 2;
            if (cut(wanted, length).size() <= MAX_PREFIXES) {
                fits = length;
            } else {
                tooLong = length;
            }
        }
        return new KeyPrefixes(List.copyOf(cut(wanted, fits)));
    }

    /** The prefixes cut to a length, without those that begin with another one. */
    private static TreeSet<Bytes> cut(Collection<Bytes> wanted, int length) {
        TreeSet<Bytes> sorted = new TreeSet<>(KeyRange::compare);
        wanted.forEach(each -> sorted.add(each.length() <= length
                ? each
                : Bytes.wrap(Arrays.copyOf(each.array(), length))));
        TreeSet<Bytes> kept = new TreeSet<>(KeyRange::compare);
        for (Bytes each : sorted) {
            if (kept.isEmpty() || !begins(kept.last(), each.array())) {
                kept.add(each);
            }
        }
        return kept;
    }

    /** Whether a key begins with one of the prefixes. */
    public boolean cover(Key key) {
        return cover(key.utf8());
    }

    /** Whether all keys that begin with a prefix begin with one of these. */
    public boolean cover(Bytes prefix) {
        return cover(prefix.array());
    }

    private boolean cover(byte[] begin) {
        for (Bytes prefix : prefixes) {
            if (begins(prefix, begin)) {
                return true;
            }
        }
        return false;
    }

    private static boolean begins(Bytes prefix, byte[] bytes) {
        int length = prefix.length();
        return bytes.length >= length && Arrays.equals(prefix.array(), 0, length, bytes, 0, length);
    }
}
