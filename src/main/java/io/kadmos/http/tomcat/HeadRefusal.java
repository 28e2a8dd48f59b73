package io.kadmos.http.tomcat;

import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.http.HttpServletResponse;
import java.util.Objects;
import org.apache.coyote.Request;
import org.apache.coyote.http11.AbstractHttp11Protocol;
import org.apache.tomcat.util.http.parser.Host;
import org.apache.tomcat.util.res.StringManager;

import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * Says what is wrong with the head of a request that Tomcat cannot parse, and what the client can do. Tomcat tells
 * itself only in its log; what it has read until then shows how far it came. Stateless.
 */
final class HeadRefusal {

    /** The message of Tomcat, whatever its language, for a head that does not fit into its buffer. */
    private static final String TOO_LARGE = StringManager.getManager("org.apache.coyote.http11")
            .getString("iib.requestheadertoolarge.error");

    private static final String ENCODE = "a path and a query consist of visible ASCII characters: the client has to"
            + " percent-encode all others as UTF-8, like stra%C3%9Fe for stra\u00dfe, a space as %20, and # as %23";

    private HeadRefusal() {}

    /** The problem of a head that Tomcat gave up to parse, or whose first line names no version. */
    static Problem of(Request head, AbstractHttp11Protocol<?> protocol) {
        Throwable failure = (Throwable) head.getAttribute(RequestDispatcher.ERROR_EXCEPTION);
        if (failure == null) {
            return version();
        }
        if (head.getMethod() == null) {
            return bad("a request begins with its method, a path and HTTP/1.1, like: GET /kv/a HTTP/1.1");
        }
        boolean tooLarge = head.getResponse().getStatus() == HttpServletResponse.SC_REQUEST_URI_TOO_LONG
                || TOO_LARGE.equals(failure.getMessage());
        if (head.requestURI().isNull()) {
            return tooLarge ? tooLong(protocol) : bad(ENCODE);
        }
        if (tooLarge || head.getMimeHeaders().size() >= protocol.getMaxHeaderCount()) {
            return headersTooLarge(protocol);
        }
        if (head.protocol().isNull()) {
            return bad("the first line ends with HTTP/1.1 behind the path: a space in the path has to be"
                    + " percent-encoded, as %20");
        }
        return bad(isHostMalformed(head)
                ? "the header Host has a name of letters, digits, hyphens and dots, or an address, and the port: an"
                        + " underscore, as in names of containers, is not allowed in a host name"
                : "a header is a line of a name, a colon and a value, without control characters");
    }

    private static boolean isHostMalformed(Request head) {
        try {
            Host.parse(Objects.requireNonNullElse(head.getHeader("Host"), "localhost"));
            return false;
        } catch (IllegalArgumentException e) {
            return true;
        }
    }

    /** The problem of a connection on which the client speaks HTTP/0.9 or HTTP/2. */
    static Problem version() {
        return bad("this port speaks HTTP/1.1 and HTTP/1.0: the first line of a request ends with its version, like:"
                + " GET /kv/a HTTP/1.1");
    }

    private static Problem tooLong(AbstractHttp11Protocol<?> protocol) {
        int limit = protocol.getMaxHttpRequestHeaderSize();
        return new Problem(Kind.URI_TOO_LONG, "the first line and the headers of a request have at most " + limit
                + " bytes together (server.max-http-request-header-size)").with("limit", limit);
    }

    private static Problem headersTooLarge(AbstractHttp11Protocol<?> protocol) {
        int bytes = protocol.getMaxHttpRequestHeaderSize();
        int headers = protocol.getMaxHeaderCount();
        return new Problem(Kind.HEADERS_TOO_LARGE, "a request has at most " + headers + " headers, and " + bytes
                + " bytes of headers with its first line (server.max-http-request-header-size)")
                .with("limit", bytes).with("limitHeaders", headers);
    }

    private static Problem bad(String detail) {
        return new Problem(Kind.BAD_REQUEST, detail);
    }
}
