package io.kadmos.http.common;

import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.util.Set;

import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.value.ContentTypes;

/** Checks the headers that describe a request body. Stateless. */
public final class BodyRules {

    /** What a form of a web page, or a script without asking first, can send (the Fetch standard §2.2.2). */
    private static final Set<String> OF_FORMS = Set.of("application/x-www-form-urlencoded", "multipart/form-data",
            "text/plain");

    private BodyRules() {}

    /**
     * Checks that the end of the body can be determined. In HTTP/1.1, a request without a length has no body (RFC 9112
     * §6.3); in HTTP/1.0, it may have a body of unknown length.
     *
     * @throws Problem if an HTTP/1.0 request has no Content-Length
     */
    public static void requireLength(HttpServletRequest request) {
        if ("HTTP/1.0".equals(request.getProtocol()) && request.getHeader("Content-Length") == null) {
            throw new Problem(Kind.LENGTH_REQUIRED, "an HTTP/1.0 request must have a Content-Length header; send 0 if"
                    + " there is no body").withHeader("Connection", "close");
        }
    }

    /**
     * Rejects a body where none is read; an empty body counts as none.
     *
     * @throws Problem if the request has one
     */
    public static void refuseBody(HttpServletRequest request) throws IOException {
        if (request.getContentLengthLong() > 0
                || (request.getHeader("Transfer-Encoding") != null && request.getInputStream().read() >= 0)) {
            throw new Problem(Kind.BAD_REQUEST,
                    "this request must not have a body; pass the arguments in the query string");
        }
    }

    /**
     * Rejects a request from a browser with a content type that any web page can send without a preflight. Other
     * clients may use these types: {@code curl -d} does by default.
     *
     * @throws Problem if the request has such a type, and the header Origin or Sec-Fetch-Site
     */
    public static void refuseForms(HttpServletRequest request, String wanted) {
        if ((request.getHeader("Origin") != null || request.getHeader("Sec-Fetch-Site") != null) && isForm(request)) {
            throw new Problem(Kind.UNSUPPORTED_MEDIA_TYPE, "a request from a browser must have \"Content-Type: "
                    + wanted + "\", because a form on any web page can send " + essence(request));
        }
    }

    /** Whether a request has a content type of forms, which is also what curl and fetch give a text by default. */
    public static boolean isForm(HttpServletRequest request) {
        return OF_FORMS.contains(essence(request));
    }

    private static String essence(HttpServletRequest request) {
        String type = request.getContentType();
        return type == null ? "" : ContentTypes.essence(type);
    }
}
