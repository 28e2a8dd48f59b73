package io.kadmos.http.tomcat;

import jakarta.servlet.ServletException;
import java.io.IOException;
import java.util.Optional;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.apache.coyote.AbstractProtocol;

import io.kadmos.dht.register.NotApplied;
import io.kadmos.http.common.FrontEnd;
import io.kadmos.http.common.Routes;
import io.kadmos.http.problem.ProblemWriter;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;

/**
 * The first valve that checks a request. It rejects paths that Tomcat would rewrite, and paths and queries that are not
 * UTF-8. It also turns Tomcat's own errors into problems.
 */
final class EdgeValve extends ValveBase {

    private final ProblemWriter problems;
    private final Routes routes;

    EdgeValve(ProblemWriter problems, Routes routes) {
        super(true);
        this.problems = problems;
        this.routes = routes;
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        String rawPath = request.getRequestURI();
        Optional<FrontEnd> frontEnd = routes.frontEnd(rawPath);
        ResponseHeaders.set(rawPath, response);
        if (!response.isError() && RequestRefusal.isMalformed(request, frontEnd.isPresent())) {
            response.sendError(Response.SC_BAD_REQUEST); // later valves pass errors through
        }
        getNext().invoke(request, response);
        if (response.isError() && !response.isCommitted()) {
            response.setSuspended(false);
            response.setAppCommitted(false);
            problems.write(problem(request, response.getStatus(), frontEnd), request, response);
        }
    }

    /** Whether Tomcat is paused for shutdown. It then stops reading headers and reports them as malformed. */
    private static boolean isClosing(Request request) {
        return request.getConnector().getProtocolHandler() instanceof AbstractProtocol<?> protocol
                && protocol.isPaused();
    }

    private static Problem problem(Request request, int status, Optional<FrontEnd> frontEnd) {
        if (status == Response.SC_SERVICE_UNAVAILABLE || (status == Response.SC_BAD_REQUEST && isClosing(request))) {
            return Outcomes.notApplied(NotApplied.Reason.CLOSED);
        }
        if (frontEnd.isPresent() && status == Response.SC_METHOD_NOT_ALLOWED) {
            return frontEnd.get().notAllowed();
        }
        try {
            // If the key is valid, or the path names none, another part of the request was malformed.
            frontEnd.map(FrontEnd::paths).filter(paths -> status == Response.SC_BAD_REQUEST
                    && !paths.isRoot(request.getRequestURI()))
                    .ifPresent(paths -> paths.parse(request.getRequestURI()));
            return RequestRefusal.of(request, status, frontEnd.isPresent());
        } catch (Problem problem) {
            return problem;
        }
    }
}
