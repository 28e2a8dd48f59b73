package io.kadmos.http.tomcat;

import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Collections;
import java.util.List;
import org.apache.coyote.BadRequestException;
import org.jspecify.annotations.Nullable;

import io.kadmos.http.kv.KeyPath;
import io.kadmos.http.kv.PercentEncoding;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * Says why Tomcat or Spring refused a request that could be read, and what the client can do. They tell only a status;
 * the request itself shows the reason. Stateless.
 */
final class RequestRefusal {

    private static final String DIGITS = "[0-9]{1,18}";
    private static final String MALFORMED_PATH = "the path is malformed: behind % there must be two hexadecimal digits,"
            + " what is encoded must be UTF-8, and no segment may be . or ..";
    private static final String AMBIGUOUS_PATH = "outside of /kv/ a path has names of letters, digits and - . _ ~ only,"
            + " none of them encoded or empty or with parameters";
    private static final String METHODS = "GET, HEAD, PUT, POST, DELETE";

    private RequestRefusal() {}

    /** The problem of a request that is for no key, or whose key is valid. */
    static Problem of(HttpServletRequest request, int status) {
        return switch (status) {
            case 400 -> Problem.ofStatus(status, badRequest(request));
            case 406 -> Problem.ofStatus(status, "there is no answer in any form that the header Accept names");
            case 415 -> Problem.ofStatus(status, "this path reads no body of this Content-Type");
            case 417 -> Problem.ofStatus(status, "the only expectation that can be met is 100-continue")
                    .withHeader("Connection", "close");
            case 501 -> "CONNECT".equals(request.getMethod())
                    ? new Problem(Kind.METHOD_NOT_ALLOWED, "this node is no proxy").withHeader("Allow", METHODS)
                            .withHeader("Connection", "close")
                    : Problem.ofStatus(status, "the only transfer coding that can be read is chunked");
            default -> Problem.ofStatus(status);
        };
    }

    /**
     * Whether a proxy, Tomcat or Spring would take the path for another one or fail by it, or path and query are not
     * text in UTF-8.
     */
    static boolean isMalformed(HttpServletRequest request) {
        String path = request.getRequestURI();
        return isPathMalformed(path) || isAmbiguous(path) || !PercentEncoding.isUtf8(request.getQueryString());
    }

    private static boolean isPathMalformed(@Nullable String path) {
        return path != null && (KeyPath.hasDotSegment(path) || PercentEncoding.isBroken(path)
                || !PercentEncoding.isUtf8(path));
    }

    /**
     * Whether a path that is not a key's could pass the rule of a proxy for another path, and reach that path here:
     * {@code /cluster;x/drain}, {@code /%63luster/drain}, {@code //cluster/drain}.
     */
    private static boolean isAmbiguous(@Nullable String path) {
        return path != null && path.startsWith("/") && !path.startsWith(KeyPath.PREFIX)
                && (path.contains("//") || !path.chars().allMatch(RequestRefusal::isPlain));
    }

    private static boolean isPlain(int character) {
        return character < 0x80 && (Character.isLetterOrDigit(character) || "/-._~".indexOf(character) >= 0);
    }

    private static String badRequest(HttpServletRequest request) {
        String target = request.getRequestURI();
        if (isPathMalformed(target)) {
            return MALFORMED_PATH;
        }
        if (isAmbiguous(target)) {
            return AMBIGUOUS_PATH;
        }
        if (isMalformed(request)) {
            return "the query must be valid UTF-8, percent-encoded";
        }
        if (request.getAttribute(RequestDispatcher.ERROR_EXCEPTION) instanceof BadRequestException) {
            return "the chunks of the body, or what follows them, are malformed";
        }
        boolean needsHost = !"HTTP/1.0".equals(request.getProtocol());
        int hosts = all(request, "Host").size();
        if (hosts > 1 || (needsHost && hosts == 0)) {
            return "a request has exactly one header Host, the host and port of its URL";
        }
        if (all(request, "Content-Length").stream().anyMatch(each -> !each.matches(DIGITS))
                || all(request, "Content-Length").size() > 1) {
            return "a request has at most one header Content-Length, with the number of bytes of its body";
        }
        if (request.getHeader("Transfer-Encoding") != null) {
            return "the header Transfer-Encoding may be chunked, once, in HTTP/1.1";
        }
        if (target == null || !target.startsWith("/")) {
            return "the path must begin with /";
        }
        if (target.indexOf('%') >= 0) {
            return MALFORMED_PATH;
        }
        return "the header Host is malformed, or another host than that of the URL in the first line";
    }

    private static List<String> all(HttpServletRequest request, String header) {
        return Collections.list(request.getHeaders(header));
    }
}
