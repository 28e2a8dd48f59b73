package io.kadmos.http.common;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.function.Function;

import io.kadmos.access.Principal;
import io.kadmos.http.connection.ServedConnection;
import io.kadmos.http.problem.ProblemWriter;
import io.kadmos.problem.Problem;
import io.kadmos.service.api.KeyAudit;
import io.kadmos.service.api.Requester;

/**
 * Runs a {@link FrontEnd}. It is a servlet and not a controller, because the key is the raw path, and because a request
 * needs nothing that Spring would do for it.
 */
public final class FrontEndServlet extends HttpServlet {

    private final FrontEnd frontEnd;
    private final Function<HttpServletRequest, Principal> principals;
    private final RequestTracing tracing;
    private final ProblemWriter problems;

    public FrontEndServlet(FrontEnd frontEnd, Function<HttpServletRequest, Principal> principals,
            RequestTracing tracing, ProblemWriter problems) {
        this.frontEnd = frontEnd;
        this.principals = principals;
        this.tracing = tracing;
        this.problems = problems;
    }

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response) throws IOException {
        Principal principal = principals.apply(request);
        KeyAudit audit = request.getAttribute(KeyAudit.class.getName()) instanceof KeyAudit on ? on : KeyAudit.NONE;
        RequestTracing.Traced traced = tracing.begin(request);
        int status = HttpServletResponse.SC_INTERNAL_SERVER_ERROR; // if the handler throws
        try {
            ForeignParameters.check(request);
            frontEnd.handle(new Exchange(request, response,
                    new Requester(principal, traced.trace(), () -> ServedConnection.renewal(request).run(), audit)));
            status = response.getStatus();
        } catch (Problem problem) {
            problems.write(EntityTags.explainWeakTag(problem, request), request, response);
            status = response.getStatus();
        } finally {
            traced.responded().accept(status);
        }
    }
}
