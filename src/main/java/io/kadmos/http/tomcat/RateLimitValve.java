package io.kadmos.http.tomcat;

import jakarta.servlet.ServletException;
import java.io.IOException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;

import io.kadmos.http.access.ClientNetwork;
import io.kadmos.http.access.RateLimit;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.ProblemWriter;

/**
 * Rejects requests over the rate limit with 429. Runs after {@link EdgeValve} and before {@link AccessValve}, so it
 * also limits token guessing. Console files are exempt, because a browser requests them all at once. The client address
 * is that of the connection, or comes from a proxy header if Tomcat is configured to trust it.
 */
final class RateLimitValve extends ValveBase {

    private static final String PAGES = "/console/";

    private final RateLimit limit;
    private final ProblemWriter problems;

    RateLimitValve(RateLimit limit, ProblemWriter problems) {
        super(true);
        this.limit = limit;
        this.problems = problems;
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        try {
            if (!response.isError() && !request.getRequestURI().startsWith(PAGES)) {
                limit.count(ClientNetwork.of(request.getRemoteAddr()));
            }
        } catch (Problem problem) {
            problems.write(problem, request, response);
            return;
        }
        getNext().invoke(request, response);
    }
}
