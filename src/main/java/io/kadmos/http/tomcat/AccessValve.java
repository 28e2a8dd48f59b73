package io.kadmos.http.tomcat;

import jakarta.servlet.ServletException;
import java.io.IOException;
import java.util.regex.Pattern;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;

import io.kadmos.access.ClientNetwork;
import io.kadmos.access.RateLimit;
import io.kadmos.http.access.BrowserRules;
import io.kadmos.http.access.LocalClients;
import io.kadmos.http.access.TokenAuthorization;
import io.kadmos.http.common.EventSources;
import io.kadmos.http.problem.ProblemWriter;
import io.kadmos.problem.Problem;

/**
 * Rejects requests that exceed the rate limit or that their token does not allow, before a servlet sees them. The rate
 * limit comes first, so it also limits token guessing. Console files are exempt, because a browser requests them all at
 * once. The client address is that of the connection, or comes from a proxy header if Tomcat is configured to trust it.
 */
final class AccessValve extends ValveBase {

    private static final Pattern FOLLOW = Pattern.compile("(^|&)follow(=true|=)?(&|$)");

    private final RateLimit limit;
    private final TokenAuthorization authorization;
    private final BrowserRules browsers;
    private final ProblemWriter problems;

    AccessValve(RateLimit limit, TokenAuthorization authorization, BrowserRules browsers, ProblemWriter problems) {
        super(true);
        this.limit = limit;
        this.authorization = authorization;
        this.browsers = browsers;
        this.problems = problems;
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        try {
            if (!response.isError()) { // else Tomcat has refused it already
                if (limit.isOn() && !request.getRequestURI().startsWith("/console/")) {
                    limit.count(ClientNetwork.of(request.getRemoteAddr()));
                }
                authorization.requireSafeguards(request);
                LocalClients.check(browsers, request.getPeerAddr(), request);
                authorization.check(request, () -> browsers.allowsHostWithoutToken(BrowserRules.hostOf(request),
                        BrowserValve.listensOnLoopbackOnly(request)));
                authorization.requireSafeguards(request); // the node may have joined while the request waited
            }
        } catch (Problem problem) {
            if (isWatch(request) && EventSources.tryDefer(problem, request, response)) {
                response.setHeader("Kadmos-Initial", "true"); // or a mirror would take this node for another server
                request.setAttribute(Problem.class.getName(), problem); // for the logs
            } else {
                problems.write(problem, request, response);
            }
            return;
        }
        getNext().invoke(request, response);
    }

    private static boolean isWatch(Request request) {
        return request.getMethod().equals("GET") && FOLLOW.matcher(String.valueOf(request.getQueryString())).find();
    }
}
