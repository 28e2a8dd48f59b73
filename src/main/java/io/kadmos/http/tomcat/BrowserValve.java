package io.kadmos.http.tomcat;

import jakarta.servlet.ServletException;
import java.io.IOException;
import java.net.InetAddress;
import java.util.regex.Pattern;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.apache.coyote.AbstractProtocol;
import org.jspecify.annotations.Nullable;

import io.kadmos.http.access.BrowserRules;
import io.kadmos.http.access.Sender;
import io.kadmos.http.common.Routes;
import io.kadmos.http.problem.ProblemWriter;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Enforces {@link BrowserRules} and serves CORS preflight requests. Runs after {@link EdgeValve} and before
 * {@link AccessValve}, because a preflight carries no token.
 */
final class BrowserValve extends ValveBase {

    /** The response headers that scripts may read, in addition to those in the Fetch standard. */
    private static final String EXPOSED = "ETag, Kadmos-Version, Kadmos-Replicas, Kadmos-Expires-At,"
            + " Kadmos-Consistency, Kadmos-Fence, Accept-Ranges, Content-Range, Content-Encoding, Content-Disposition,"
            + " Kadmos-History, Kadmos-Caches, Date, Retry-After, Allow, WWW-Authenticate, Idempotent-Replayed,"
            + " Kadmos-Initial, Kadmos-Lease, Kadmos-Ticket, Kadmos-Content-Encoding, Kadmos-Heartbeat,"
            + " Kadmos-Readiness, Kadmos-History-Limits";
    /** A list of header names that is short enough to echo in the response. */
    private static final Pattern NAMES = Pattern.compile("[A-Za-z0-9!#$%&'*+.^_`|~, -]{1,1024}");
    /** Two hours, the longest that common browsers cache a preflight. Each request is still checked. */
    private static final String MAX_AGE_SECONDS = "7200";
    private static final Pattern PAGES = Pattern.compile("/|/console|/console/.*");

    private final BrowserRules rules;
    private final Routes routes;
    private final ProblemWriter problems;

    BrowserValve(BrowserRules rules, Routes routes, ProblemWriter problems) {
        super(true);
        this.rules = rules;
        this.routes = routes;
        this.problems = problems;
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        Sender sender = Sender.of(request);
        if (rules.knowsOrigins()) {
            response.addHeader("Vary", "Origin");
        }
        String allowed = sender.foreign() ? allowed(sender.origin()) : null;
        if (allowed != null) {
            allow(allowed, response);
        }
        if (response.isError()) { // it is refused already, and the page may read why
            getNext().invoke(request, response);
        } else if (!rules.allowsHost(BrowserRules.hostOf(request), listensOnLoopbackOnly(request))) {
            problems.write(BrowserRules.foreignHost(), request, response);
        } else if (sender.foreign() && allowed == null && !isLinkToPages(request)) {
            problems.write(new Problem(Kind.FORBIDDEN, "cross-origin requests are not allowed from this origin; add the"
                    + " origin to kadmos.http.allowed-origins"), request, response);
        } else if (allowed != null && isPreflight(request)) {
            handlePreflight(request, response);
        } else {
            getNext().invoke(request, response);
        }
    }

    /** The origin if it is allowed. An image or a script of another page comes without one, and cannot be allowed. */
    private @Nullable String allowed(@Nullable String origin) {
        return origin != null && rules.allowsOrigin(origin) ? origin : null;
    }

    private void allow(String origin, Response response) {
        response.setHeader("Access-Control-Allow-Origin", origin);
        response.setHeader("Access-Control-Expose-Headers", EXPOSED);
        if (rules.isNamed(origin)) {
            response.setHeader("Access-Control-Allow-Credentials", "true");
        }
    }

    private static boolean isPreflight(Request request) {
        return "OPTIONS".equals(request.getMethod()) && request.getHeader("Access-Control-Request-Method") != null;
    }

    private void handlePreflight(Request request, Response response) {
        response.setStatus(Response.SC_NO_CONTENT);
        response.setHeader("Access-Control-Allow-Methods", routes.methods(request.getRequestURI()));
        String wanted = request.getHeader("Access-Control-Request-Headers");
        if (wanted != null && NAMES.matcher(wanted).matches()) {
            response.setHeader("Access-Control-Allow-Headers", wanted);
        }
        response.setHeader("Access-Control-Max-Age", MAX_AGE_SECONDS);
    }

    /** A link of another page to the console: its pages are the same on every node, and no page may frame them. */
    private static boolean isLinkToPages(Request request) {
        return ("GET".equals(request.getMethod()) || "HEAD".equals(request.getMethod()))
                && "navigate".equals(request.getHeader("Sec-Fetch-Mode"))
                && "document".equals(request.getHeader("Sec-Fetch-Dest"))
                && PAGES.matcher(request.getRequestURI()).matches();
    }

    static boolean listensOnLoopbackOnly(Request request) {
        InetAddress address = request.getConnector().getProtocolHandler() instanceof AbstractProtocol<?> protocol
                ? protocol.getAddress()
                : null;
        return address != null && address.isLoopbackAddress();
    }
}
