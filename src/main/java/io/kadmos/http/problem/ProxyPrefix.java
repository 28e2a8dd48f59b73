package io.kadmos.http.problem;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Collections;
import java.util.Optional;
import java.util.regex.Pattern;

import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * The path prefix that a reverse proxy has removed from a request, and that paths in the response need. Any client may
 * send it, because it affects neither routing nor permissions, and cannot name another host. Stateless.
 */
public final class ProxyPrefix {

    /** A chain of proxies sends a list, the outermost prefix first. */
    public static final String HEADER = "X-Forwarded-Prefix";

    private static final int MAX_LENGTH = 256;
    /** Segments other than "." and "..", of characters that need no escaping in XML or JSON. */
    private static final Pattern PATH = Pattern
            .compile("(?:/(?!(?:\\.|%2[eE]){1,2}(?:/|$))(?:[\\w.~!$()*+;=:@-]|%\\p{XDigit}{2})++)*+");

    private ProxyPrefix() {}

    /** The prefix without a final slash. It is empty if the header is absent or invalid. */
    public static String of(HttpServletRequest request) {
        return parse(header(request)).orElse("");
    }

    /**
     * The same, for paths that a client acts on.
     *
     * @throws Problem if the header is invalid
     */
    public static String checked(HttpServletRequest request) {
        String header = header(request);
        return parse(header).orElseThrow(() -> Problem.invalid(Kind.BAD_REQUEST, HEADER, header,
                "a percent-encoded path such as /kadmos, of at most " + MAX_LENGTH + " characters"));
    }

    private static String header(HttpServletRequest request) {
        return String.join(",", Collections.list(request.getHeaders(HEADER)));
    }

    private static Optional<String> parse(String header) {
        StringBuilder prefix = new StringBuilder();
        for (String part : header.split(",", -1)) {
            String sent = part.strip();
            String path = sent.endsWith("/") ? sent.substring(0, sent.length() - 1) : sent;
            if (prefix.append(path).length() > MAX_LENGTH || !PATH.matcher(path).matches()) {
                return Optional.empty();
            }
        }
        return Optional.of(prefix.toString());
    }
}
