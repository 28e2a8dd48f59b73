package io.kadmos.http.tomcat;

import jakarta.servlet.ServletException;
import java.io.IOException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.apache.coyote.AbstractProtocol;

import io.kadmos.dht.register.NotApplied;
import io.kadmos.http.Outcomes;
import io.kadmos.http.kv.KeyPath;
import io.kadmos.http.kv.KeyValueServlet;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.ProblemWriter;

/**
 * The first valve that checks a request. It rejects paths that Tomcat would rewrite, and paths and queries that are not
 * UTF-8. It also turns Tomcat's own errors into problems.
 */
final class EdgeValve extends ValveBase {

    private final ProblemWriter problems;
    private final KeyPath keys;

    EdgeValve(ProblemWriter problems, KeyPath keys) {
        super(true);
        this.problems = problems;
        this.keys = keys;
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        String rawPath = request.getRequestURI();
        ResponseHeaders.set(rawPath, response);
        if (!response.isError() && RequestRefusal.isMalformed(request)) {
            response.sendError(Response.SC_BAD_REQUEST); // later valves pass errors through
        }
        getNext().invoke(request, response);
        if (response.isError() && !response.isCommitted()) {
            response.setSuspended(false);
            response.setAppCommitted(false);
            problems.write(problem(request, response.getStatus()), request, response);
        }
    }

    /** Whether Tomcat is paused for shutdown. It then stops reading headers and reports them as malformed. */
    private static boolean isClosing(Request request) {
        return request.getConnector().getProtocolHandler() instanceof AbstractProtocol<?> protocol
                && protocol.isPaused();
    }

    private Problem problem(Request request, int status) {
        if (status == Response.SC_SERVICE_UNAVAILABLE || (status == Response.SC_BAD_REQUEST && isClosing(request))) {
            return Outcomes.notApplied(NotApplied.Reason.CLOSED);
        }
        String rawPath = request.getRequestURI();
        boolean isKey = rawPath != null && rawPath.startsWith(KeyPath.PREFIX);
        return switch (status) {
            case Response.SC_BAD_REQUEST -> isKey ? badPath(request) : RequestRefusal.of(request, status);
            case Response.SC_METHOD_NOT_ALLOWED -> isKey ? KeyValueServlet.notAllowed() : Problem.ofStatus(status);
            default -> RequestRefusal.of(request, status);
        };
    }

    /** The problem of a path that was refused; if the path is valid, another part of the request was malformed. */
    private Problem badPath(Request request) {
        if (request.getRequestURI().equals(KeyPath.PREFIX)) {
            return RequestRefusal.of(request, Response.SC_BAD_REQUEST); // it names no key, and need not
        }
        try {
            keys.parse(request.getRequestURI());
            return RequestRefusal.of(request, Response.SC_BAD_REQUEST);
        } catch (Problem problem) {
            return problem;
        }
    }
}
