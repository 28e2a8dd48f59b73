package io.kadmos.http.tomcat;

import jakarta.servlet.ServletException;
import java.io.IOException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;

import io.kadmos.http.access.TokenAuthorization;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.ProblemWriter;

/**
 * Rejects requests that their token does not allow, before a servlet sees them or their body is read. Runs after
 * {@link EdgeValve} and {@link RateLimitValve}.
 */
final class AccessValve extends ValveBase {

    private final TokenAuthorization authorization;
    private final ProblemWriter problems;

    AccessValve(TokenAuthorization authorization, ProblemWriter problems) {
        super(true);
        this.authorization = authorization;
        this.problems = problems;
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        try {
            if (!response.isError()) { // else Tomcat has refused it already
                authorization.check(request);
            }
        } catch (Problem problem) {
            problems.write(problem, request, response);
            return;
        }
        getNext().invoke(request, response);
    }
}
