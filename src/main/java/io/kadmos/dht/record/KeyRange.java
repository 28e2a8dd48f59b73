package io.kadmos.dht.record;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;

/**
 * The keys with a common prefix, in byte order, from a start position. If a delimiter is set, all keys that are equal
 * up to the first delimiter after the client's prefix are grouped into one folder, as in object stores.
 *
 * @param prefix the prefix of all keys
 * @param from the inclusive lower bound
 * @param delimiter terminates a folder name; empty for no folders
 * @param foldedFrom how many leading bytes of a key are not searched for the delimiter
 * @param before the exclusive upper bound; null if only the prefix ends the range
 */
public record KeyRange(Bytes prefix, Bytes from, Bytes delimiter, int foldedFrom, @Nullable Bytes before) {

    /** The longest position: the one directly after the longest key. */
    public static final int MAX_BYTES = Key.MAX_BYTES + 1;
    /** Occurs in no key, since these are UTF-8. */
    private static final byte NEVER = (byte) 0xff;

    /** Checks the bounds. */
    public KeyRange {
        boolean isBounded = prefix.length() <= Key.MAX_BYTES && from.length() <= MAX_BYTES
                && delimiter.length() <= Key.MAX_BYTES && foldedFrom >= 0 && foldedFrom <= Key.MAX_BYTES
                && (before == null || before.length() <= Key.MAX_BYTES);
        if (!isBounded || endsWithNever(prefix) || endsWithNever(delimiter)) {
            throw new IllegalArgumentException(
                    "invalid key range: prefix=" + prefix + " from=" + from + " delimiter=" + delimiter);
        }
    }

    /** A range without an upper bound. */
    public KeyRange(Bytes prefix, Bytes from, Bytes delimiter, int foldedFrom) {
        this(prefix, from, delimiter, foldedFrom, null);
    }

    /** The keys with a prefix, grouped into folders after the prefix unless the delimiter is empty. */
    public static KeyRange of(String prefix, String delimiter) {
        Bytes begin = utf8(prefix);
        return new KeyRange(begin, begin, utf8(delimiter), begin.length());
    }

    /** The rest of this range after a key or folder, which need not exist. */
    public KeyRange after(String keyOrFolder) {
        Bytes last = utf8(keyOrFolder);
        Bytes folder = folder(last);
        return from(folder != null && folder.equals(last) ? afterPrefix(last) : justAfter(last));
    }

    /** This range with a key, which need not exist, as its upper bound. A folder has only its keys below the bound. */
    public KeyRange before(String key) {
        return before(utf8(key));
    }

    /** This range with a position as its upper bound. */
    public KeyRange before(Bytes point) {
        return new KeyRange(prefix, from, delimiter, foldedFrom, point);
    }

    /** The key or folder that directly precedes a position; the inverse of {@link #after}. */
    public static String lastBefore(Bytes point) {
        byte[] last = point.array();
        if (last[last.length - 1] == 0) {
            last = Arrays.copyOf(last, last.length - 1);
        } else {
            last = last.clone();
            last[last.length - 1]--;
        }
        return new String(last, StandardCharsets.UTF_8);
    }

    /** The rest of this range, starting at a position. */
    public KeyRange from(Bytes point) {
        return new KeyRange(prefix, max(from, point), delimiter, foldedFrom, before);
    }

    /** The part of this range whose keys also start with another prefix, if any. Folders are unchanged. */
    public Optional<KeyRange> within(String otherPrefix) {
        Bytes other = utf8(otherPrefix);
        if (beginsWith(prefix, other)) {
            return Optional.of(this);
        }
        return beginsWith(other, prefix) && other.length() <= Key.MAX_BYTES
                ? Optional.of(new KeyRange(other, max(from, other), delimiter, foldedFrom, before))
                : Optional.empty();
    }

    private static boolean beginsWith(Bytes bytes, Bytes begin) {
        return bytes.length() >= begin.length()
                && Arrays.equals(bytes.array(), 0, begin.length(), begin.array(), 0, begin.length());
    }

    /** The first position after this range. */
    public Bytes end() {
        Bytes end = afterPrefix(prefix);
        return before != null && compare(before, end) < 0 ? before : end;
    }

    /** Whether no key can lie in this range. */
    public boolean isEmpty() {
        return compare(from, end()) >= 0;
    }

    /** Whether keys are grouped into folders. */
    public boolean isFolded() {
        return delimiter.length() > 0;
    }

    /** The folder of a key, delimiter included; null if it is in none. */
    public @Nullable Bytes folder(Key key) {
        return isFolded() ? folder(bytes(key)) : null;
    }

    private @Nullable Bytes folder(Bytes key) {
        int size = delimiter.length();
        for (int i = foldedFrom; isFolded() && i + size <= key.length(); i++) {
            if (Arrays.equals(key.array(), i, i + size, delimiter.array(), 0, size)) {
                return Bytes.wrap(Arrays.copyOf(key.array(), i + size));
            }
        }
        return null;
    }

    /** The first position after a key. */
    public static Bytes justAfter(Key key) {
        return justAfter(bytes(key));
    }

    private static Bytes justAfter(Bytes key) {
        return Bytes.wrap(Arrays.copyOf(key.array(), key.length() + 1));
    }

    /** The first position after all keys with a prefix. */
    public static Bytes afterPrefix(Bytes prefix) {
        if (prefix.length() == 0) {
            return Bytes.wrap(new byte[]{NEVER});
        }
        byte[] next = prefix.array().clone();
        next[next.length - 1]++;
        return Bytes.wrap(next);
    }

    /** The order of keys and positions. */
    public static int compare(Bytes a, Bytes b) {
        return Arrays.compareUnsigned(a.array(), b.array());
    }

    /** The later of two positions. */
    public static Bytes max(Bytes a, Bytes b) {
        return compare(a, b) >= 0 ? a : b;
    }

    private static Bytes bytes(Key key) {
        return Bytes.wrap(key.utf8());
    }

    private static Bytes utf8(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static boolean endsWithNever(Bytes bytes) {
        return bytes.length() > 0 && bytes.array()[bytes.length() - 1] == NEVER;
    }
}
