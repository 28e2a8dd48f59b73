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
 * Refuses the requests of a client above its rate with 429. The valve stands behind {@code EdgeValve} and in front of
 * {@link AccessValve}, so that it also bounds the guessing of tokens. The pages of the console are exempt, because a
 * browser requests all of them at once. The client's address is that of the connection, or the one in a proxy's header
 * where Tomcat is configured to trust that header. Runs on the thread of the request.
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
