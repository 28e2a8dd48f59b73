package io.kadmos.http.connection;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * The operations on the connection of a request that the Servlet API lacks. Only the thread of the request may call
 * them, unless stated otherwise.
 */
public final class ServedConnection {

    /** The request attribute that holds the {@link Control}. Tomcat exposes internal attributes under this prefix. */
    public static final String ATTRIBUTE = "org.apache.tomcat." + ServedConnection.class.getName();

    /** The request attribute that holds the result of {@link #abandonment}. */
    public static final String ABANDONED = ServedConnection.class.getName() + ".abandoned";

    private ServedConnection() {}

    /** Implemented by the web server integration. The static methods of the same names describe the operations. */
    public interface Control {

        void markStream(boolean isStream);

        void markWaiting();

        void renew();

        void close();

        void abortResponse();

        boolean hasLeft();

        void setExactContentType(String contentType);

        Runnable markEventStream();
    }

    /**
     * Sets whether the request may take as long as its client likes from now on. The caller must limit the number of
     * such requests; each read and write has a timeout. Otherwise the client has 30 s for the rest of the request body
     * and 30 s to read the response.
     */
    public static void markStream(HttpServletRequest request, boolean isStream) {
        control(request).markStream(isStream);
    }

    /** Lets another request start, because this one will be idle for a long time. Call it on the request's thread. */
    public static void markWaiting(HttpServletRequest request) {
        control(request).markWaiting();
    }

    /**
     * Returns an action that restarts both 30 s limits. Any thread may run the action until the request has ended.
     */
    public static Runnable renewal(HttpServletRequest request) {
        return control(request)::renew;
    }

    /**
     * Closes the connection immediately. Callable from any thread. A thread that is blocked on the connection and is
     * interrupted afterwards finds it closed.
     */
    public static void close(HttpServletRequest request) {
        control(request).close();
    }

    /**
     * Sends nothing more, not even the end of the body, and closes the connection when the handler returns, so that no
     * client takes a partial response for a complete one. The caller must flush first.
     */
    public static void abortResponse(HttpServletRequest request) {
        control(request).abortResponse();
    }

    /** Whether the client has closed its connection. The body of the request must have been read. */
    public static boolean hasLeft(HttpServletRequest request) {
        return control(request).hasLeft();
    }

    /**
     * Returns a check whether the client may have abandoned the request during a long pause of this node, even if its
     * connection is still open. Any thread may run the check at any time.
     */
    public static BooleanSupplier abandonment(HttpServletRequest request) {
        return (BooleanSupplier) Objects.requireNonNull(request.getAttribute(ABANDONED));
    }

    /** Sets the response's content type verbatim. The Servlet API would change its spaces and parameter order. */
    public static void setExactContentType(HttpServletRequest request, String contentType) {
        control(request).setExactContentType(contentType);
    }

    /**
     * Exempts the connection from the time limits and from eviction for the rest of its life. Returns an action that
     * resets the connection and fails the asynchronous request; any thread may run that action at any time.
     */
    static Runnable markEventStream(HttpServletRequest request) {
        return control(request).markEventStream();
    }

    private static Control control(HttpServletRequest request) {
        if (request.getAttribute(ATTRIBUTE) instanceof Control control) {
            return control;
        }
        throw new IllegalStateException("the web server did not attach a connection to this request");
    }
}
