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
import io.kadmos.http.access.LocalClients;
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
    private static final Pattern HEALTH = Pattern.compile("/actuator/health(/.*)?");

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
        } else if (!rules.allowsHost(host(request), listensOnLoopbackOnly(request))) {
            problems.write(foreignHost(), request, response);
        } else if (sender.foreign() && allowed == null && !isLinkToPages(request)) {
            problems.write(new Problem(Kind.FORBIDDEN, "cross-origin requests are not allowed from this origin; add the"
                    + " origin to kadmos.http.allowed-origins"), request, response);
        } else if (allowed != null && isPreflight(request)) {
            handlePreflight(request, response);
        } else {
            getNext().invoke(request, response);
        }
    }

    /**
     * Keeps other machines, and their web pages, from a node whose operator has chosen no authentication mode. Both the
     * connection and any client that a proxy reports must be on loopback. Probes are exempt.
     *
     * @throws Problem if the request is not allowed
     */
    void checkLoopback(Request request) {
        if (!rules.servesLoopbackOnly() || HEALTH.matcher(request.getRequestURI()).matches()) {
            return;
        }
        if (!LocalClients.isLocal(request.getPeerAddr(), request)) {
            throw new Problem(Kind.FORBIDDEN, "this node serves only clients on loopback until its operator chooses"
                    + " tokens (kadmos.http.auth.mode=token), client certificates (server.ssl.client-auth=need), or"
                    + " full access for anyone (kadmos.http.auth.mode=none, or KADMOS_HTTP_AUTH_MODE=none)");
        }
        if (!rules.allowsHostWithoutToken(host(request), true)) {
            throw foreignHost();
        }
    }

    private static Problem foreignHost() {
        return new Problem(Kind.FORBIDDEN, "the Host header names a host that this node does not accept; add the name"
                + " to kadmos.http.allowed-hosts");
    }

    boolean allowsHostWithoutToken(Request request) {
        return rules.allowsHostWithoutToken(host(request), listensOnLoopbackOnly(request));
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

    /** Clients of HTTP/1.0 may leave the header out; browsers never do. HTTP/2 has another field for it. */
    private static String host(Request request) {
        String header = request.getHeader("Host");
        if (header != null) {
            return header;
        }
        return "HTTP/1.0".equals(request.getProtocol()) ? "localhost" : request.getServerName();
    }

    private static boolean listensOnLoopbackOnly(Request request) {
        InetAddress address = request.getConnector().getProtocolHandler() instanceof AbstractProtocol<?> protocol
                ? protocol.getAddress()
                : null;
        return address != null && address.isLoopbackAddress();
    }
}
