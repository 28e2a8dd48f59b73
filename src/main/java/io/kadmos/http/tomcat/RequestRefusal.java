package io.kadmos.http.tomcat;

import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Collections;
import java.util.List;
import org.apache.coyote.BadRequestException;
import org.jspecify.annotations.Nullable;

import io.kadmos.format.KeyNames;
import io.kadmos.http.common.PercentEncoding;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Explains why Tomcat or Spring rejected a parsed request. They report only a status, so this class infers the cause
 * from the request. Stateless.
 */
final class RequestRefusal {

    private static final String DIGITS = "[0-9]{1,18}";
    private static final String MALFORMED_PATH = "the path is malformed: % must be followed by two hexadecimal digits,"
            + " the encoded bytes must be UTF-8, and no segment may be . or ..";
    private static final String AMBIGUOUS_PATH = "outside /kv/, path segments must consist of letters, digits and - . _"
            + " ~ only, and must not be empty, percent-encoded or have parameters";
    private static final String METHODS = "GET, HEAD, PUT, POST, DELETE";

    private RequestRefusal() {}

    /** The problem of a request that is for no key, or whose key is valid. */
    static Problem of(HttpServletRequest request, int status, boolean isKey) {
        return switch (status) {
            case 400 -> Problem.ofStatus(status, badRequest(request, isKey));
            case 406 -> Problem.ofStatus(status, "this path cannot return any media type in the Accept header");
            case 415 -> Problem.ofStatus(status, "this path does not support the Content-Type of the request");
            case 417 -> Problem.ofStatus(status, "the Expect header must be 100-continue")
                    .withHeader("Connection", "close");
            case 501 -> "CONNECT".equals(request.getMethod())
                    ? new Problem(Kind.METHOD_NOT_ALLOWED, "CONNECT is not supported; this node is not a proxy")
                            .withHeader("Allow", METHODS)
                            .withHeader("Connection", "close")
                    : Problem.ofStatus(status, "Transfer-Encoding must be chunked");
            default -> Problem.ofStatus(status);
        };
    }

    /** Whether a proxy, Tomcat or Spring could misread the path, or the path or query is not UTF-8. */
    static boolean isMalformed(HttpServletRequest request, boolean isKey) {
        String path = request.getRequestURI();
        return isPathMalformed(path) || (!isKey && isAmbiguous(path))
                || !PercentEncoding.isUtf8(request.getQueryString());
    }

    private static boolean isPathMalformed(@Nullable String path) {
        return path != null && (KeyNames.hasDotSegment(path) || PercentEncoding.isBroken(path)
                || !PercentEncoding.isUtf8(path));
    }

    /**
     * Whether a path that is not a key's could pass the rule of a proxy for another path, and reach that path here:
     * {@code /cluster;x/drain}, {@code /%63luster/drain}, {@code //cluster/drain}.
     */
    private static boolean isAmbiguous(@Nullable String path) {
        return path != null && path.startsWith("/")
                && (path.contains("//") || !path.chars().allMatch(RequestRefusal::isPlain));
    }

    private static boolean isPlain(int character) {
        return character < 0x80 && (Character.isLetterOrDigit(character) || "/-._~".indexOf(character) >= 0);
    }

    private static String badRequest(HttpServletRequest request, boolean isKey) {
        String target = request.getRequestURI();
        if (isPathMalformed(target)) {
            return MALFORMED_PATH;
        }
        if (!isKey && isAmbiguous(target)) {
            return AMBIGUOUS_PATH;
        }
        if (isMalformed(request, isKey)) {
            return "the query must be valid UTF-8, percent-encoded";
        }
        if (request.getAttribute(RequestDispatcher.ERROR_EXCEPTION) instanceof BadRequestException) {
            return "the chunks or trailers of the request body are malformed";
        }
        boolean needsHost = !"HTTP/1.0".equals(request.getProtocol());
        int hosts = all(request, "Host").size();
        if (hosts > 1 || (needsHost && hosts == 0)) {
            return "the request must have exactly one Host header, with the host and port of its URL";
        }
        if (all(request, "Content-Length").stream().anyMatch(each -> !each.matches(DIGITS))
                || all(request, "Content-Length").size() > 1) {
            return "the request must have at most one Content-Length header, with the size of the body in bytes";
        }
        if (request.getHeader("Transfer-Encoding") != null) {
            return "Transfer-Encoding must be chunked, must appear only once, and requires HTTP/1.1";
        }
        if (target == null || !target.startsWith("/")) {
            return "the path must begin with /";
        }
        if (target.indexOf('%') >= 0) {
            return MALFORMED_PATH;
        }
        return "the Host header must be well-formed and match the host in the request line";
    }

    private static List<String> all(HttpServletRequest request, String header) {
        return Collections.list(request.getHeaders(header));
    }
}
