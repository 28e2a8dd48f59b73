package io.kadmos.http.common;

import jakarta.servlet.http.HttpServletRequest;
import java.nio.charset.StandardCharsets;

import io.kadmos.dht.id.Key;
import io.kadmos.format.KeyNames;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/** Parses the key from a raw request path: everything after a prefix, percent-decoded exactly once. Thread-safe. */
public record KeyPath(String prefix, KeyNames names) {

    public static final String PREFIX = "/kv/";
    /** The route of transactions, whose keys are in the body. */
    public static final String TRANSACTIONS = "/txn";
    public static final String WEBDAV_PREFIX = "/dav/";

    /** Many WebDAV clients omit the final slash of a folder (RFC 4918 §5.2). */
    private static final String WEBDAV_ROOT = "/dav";

    public KeyPath(int maxBytes) {
        this(PREFIX, new KeyNames(maxBytes));
    }

    /** Whether a raw path is the prefix itself, and so names no key. */
    public boolean isRoot(String rawPath) {
        return rawPath.equals(prefix) || (rawPath.equals(WEBDAV_ROOT) && prefix.equals(WEBDAV_PREFIX));
    }

    /** Whether a request is for the WebDAV front end, which tolerates the habits of clients that nobody can change. */
    public static boolean isOfWebDav(HttpServletRequest request) {
        return isOfWebDav(request.getRequestURI());
    }

    static boolean isOfWebDav(String rawPath) {
        return rawPath.startsWith(WEBDAV_PREFIX) || rawPath.equals(WEBDAV_ROOT);
    }

    /**
     * The key of a path.
     *
     * @throws Problem if the path names none
     */
    public Key parse(String rawPath) {
        if (!rawPath.startsWith(prefix)) {
            throw bad("the path must begin with " + prefix);
        }
        if (PercentEncoding.isBroken(rawPath)) {
            throw bad("a percent sign must be followed by two hexadecimal digits");
        }
        if (!StandardCharsets.ISO_8859_1.newEncoder().canEncode(rawPath)) {
            throw bad("non-ASCII characters in a key must be percent-encoded as UTF-8");
        }
        return names.of(PercentEncoding.decode(rawPath.substring(prefix.length())));
    }

    private static Problem bad(String detail) {
        return new Problem(Kind.BAD_KEY, detail);
    }
}
