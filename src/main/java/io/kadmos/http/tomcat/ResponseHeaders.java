package io.kadmos.http.tomcat;

import jakarta.servlet.http.HttpServletResponse;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The security headers of every response, including errors. They forbid content sniffing, cross-origin embedding and
 * script execution: a value may be untrusted HTML, which would otherwise run in this node's origin. The console has its
 * own policy. Stateless.
 */
final class ResponseHeaders {

    private static final String POLICY = "Content-Security-Policy";
    private static final String NOTHING = "default-src 'none'; frame-ancestors 'none'";
    private static final Map<String, String> OF_KEYS = of("sandbox; " + NOTHING);
    private static final Map<String, String> OF_OTHERS = of(NOTHING);

    private ResponseHeaders() {}

    private static Map<String, String> of(String policy) {
        return new TreeMap<>(Map.of(POLICY, policy, "X-Content-Type-Options", "nosniff",
                "Cross-Origin-Resource-Policy", "same-origin"));
    }

    /** A path that could not be read may have been one of a key. */
    private static Map<String, String> ofPath(@Nullable String path) {
        return path == null || path.startsWith("/kv") || path.equals("/txn") || path.startsWith("/dav")
                ? OF_KEYS
                : OF_OTHERS;
    }

    /** Sets them; a servlet may set another policy afterwards. */
    static void set(@Nullable String rawPath, HttpServletResponse response) {
        ofPath(rawPath).forEach(response::setHeader);
    }

    /** The headers as text, each preceded by a line break. */
    static String lines(@Nullable String rawPath) {
        return ofPath(rawPath).entrySet().stream().map(each -> "\r\n" + each.getKey() + ": " + each.getValue())
                .collect(Collectors.joining());
    }
}
