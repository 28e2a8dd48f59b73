package io.kadmos.http.tomcat;

import jakarta.servlet.ServletException;
import java.io.IOException;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;

import io.kadmos.http.problem.ProblemWriter;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Allows only the management endpoints on the management port. Spring would also serve the console there, and some
 * endpoints fail on unexpected paths.
 */
final class ManagementValve extends ValveBase {

    /** A segment of characters that no web server reads in two ways. */
    private static final String NAME = "(?:/[A-Za-z0-9_.~-]+)";

    /** The methods that reach an endpoint; a POST might have parameters in its body as well. */
    private static final Set<String> READING = Set.of("GET", "HEAD");

    private final Pattern served;
    private final String paths;
    private final ProblemWriter problems;

    /** @param paths without a slash at their ends, with the most names that may follow */
    ManagementValve(SortedMap<String, Integer> paths, ProblemWriter problems) {
        super(true);
        this.paths = String.join(", ", paths.keySet());
        this.served = Pattern.compile(paths.entrySet().stream()
                .map(each -> Pattern.quote(each.getKey()) + NAME + "{0," + each.getValue() + "}")
                .collect(Collectors.joining("|")));
        this.problems = problems;
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        if (response.isError()) {
            if (response.getStatus() == Response.SC_METHOD_NOT_ALLOWED) {
                response.setHeader("Allow", "GET, HEAD"); // for TRACE the web server names what it could do itself
            }
            getNext().invoke(request, response);
        } else if (!served.matcher(request.getRequestURI()).matches()) {
            problems.write(new Problem(Kind.UNKNOWN_PATH, "no such path; the management port serves " + paths),
                    request, response);
        } else if (!hasReadableQuery(request)) {
            problems.write(new Problem(Kind.BAD_REQUEST, "the query is malformed: % must be followed by two hexadecimal"
                    + " digits, and the encoded bytes must be UTF-8"), request, response);
        } else {
            getNext().invoke(request, response);
        }
    }

    /** Tomcat parses a query when it is asked for; an endpoint would fail by what it then throws. */
    private static boolean hasReadableQuery(Request request) {
        if (request.getQueryString() == null || !READING.contains(request.getMethod())) {
            return true;
        }
        try {
            request.getParameterNames();
            return true;
        } catch (IllegalStateException e) {
            return false;
        }
    }
}
