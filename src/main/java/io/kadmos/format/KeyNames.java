package io.kadmos.format;

import java.nio.charset.StandardCharsets;

import io.kadmos.dht.id.Key;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * The rules for keys. To make a path mean the same key through every proxy, they reject what a proxy might rewrite:
 * control characters, and dot segments, whether raw, encoded or with parameters. Thread-safe.
 */
public record KeyNames(int maxBytes) {

    /**
     * A key from elsewhere than a path.
     *
     * @throws Problem if no path could carry it
     */
    public Key of(String text) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw bad("a key must be valid Unicode"); // half a character would become a question mark: another key
        }
        return of(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * The key with these bytes.
     *
     * @throws Problem if it is invalid
     */
    public Key of(byte[] utf8) {
        if (utf8.length == 0 || utf8.length > maxBytes) {
            throw bad("a key must be 1 to " + maxBytes + " bytes long, but has " + utf8.length + " bytes");
        }
        try {
            Key key = Key.ofUtf8(utf8);
            check(key.text());
            return key;
        } catch (IllegalArgumentException e) {
            throw bad("a key must be valid UTF-8");
        }
    }

    /** Whether a proxy, or the web server in front of this class, might rewrite or drop a segment of a path. */
    public static boolean hasDotSegment(String path) {
        return DotSegments.occurIn(path);
    }

    private static void check(String key) {
        for (int i = 0; i < key.length(); i++) {
            if (Character.isISOControl(key.charAt(i))) {
                throw bad("a key must not contain control characters");
            }
        }
        if (hasDotSegment(key)) {
            throw bad("a key must not contain a segment \".\" or \"..\"");
        }
    }

    private static Problem bad(String detail) {
        return new Problem(Kind.BAD_KEY, detail);
    }
}
