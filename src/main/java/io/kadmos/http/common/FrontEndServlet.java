package io.kadmos.http.common;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/**
 * Runs a {@link FrontEnd}. It is a servlet and not a controller, because the key is the raw path, and because a request
 * needs nothing that Spring would do for it.
 */
public final class FrontEndServlet extends HttpServlet {

    private final FrontEnd frontEnd;
    private final FrontEndRequests requests;

    public FrontEndServlet(FrontEnd frontEnd, FrontEndRequests requests) {
        this.frontEnd = frontEnd;
        this.requests = requests;
    }

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response) throws IOException {
        requests.serve(request, response, frontEnd::handle);
    }
}
