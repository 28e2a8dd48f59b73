package io.kadmos.http.common;

import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;

import io.kadmos.access.Principal;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/** A protocol that serves keys below a path prefix. The web server's valves ask it about its paths. Thread-safe. */
public interface FrontEnd {

    /** The prefix, and how paths below it name keys. */
    KeyPath paths();

    /** The value of the Allow header. */
    String methods();

    /**
     * Checks permissions early; the service layer checks them again.
     *
     * @throws Problem also for an unknown method
     */
    void authorize(Principal principal, HttpServletRequest request);

    /**
     * Writes the response.
     *
     * @throws Problem if the request is invalid or fails
     */
    void handle(Exchange exchange) throws IOException;

    /** The problem of an unsupported method. */
    default Problem notAllowed() {
        return new Problem(Kind.METHOD_NOT_ALLOWED, "the method must be one of " + methods()).withHeader("Allow",
                methods());
    }
}
