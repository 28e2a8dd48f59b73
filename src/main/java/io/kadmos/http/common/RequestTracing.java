package io.kadmos.http.common;

import jakarta.servlet.http.HttpServletRequest;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.RequestTrace;
import io.kadmos.dht.record.TraceContext;

/** Decides how a request for a key is traced on its way through the cluster. Called from any thread; must not block. */
@FunctionalInterface
public interface RequestTracing {

    /** Records nothing; passes the client's trace context on to the nodes that the gateway asks. */
    RequestTracing PASSING = (_, _, parent) -> parent == null
            ? Traced.NOT
            : new Traced(new RequestTrace.Passing(parent), _ -> {});

    /**
     * Begins the trace of a request.
     *
     * @param method the method as the client sent it; any word is possible
     * @param route the template of the path, which contains no key
     * @param parent the trace context of the client; null if it sent none
     */
    Traced begin(String method, String route, @Nullable TraceContext parent);

    /** Begins the trace of a request; a malformed {@code traceparent} counts as absent. */
    default Traced begin(HttpServletRequest request) {
        String header = request.getHeader("traceparent");
        String route = KeyPath.TRANSACTIONS.equals(request.getRequestURI()) ? KeyPath.TRANSACTIONS : "/kv/{key}";
        return begin(request.getMethod(), route, header == null ? null : TraceContext.parse(header).orElse(null));
    }

    /**
     * The trace of one request.
     *
     * @param trace records the node's work, or only propagates the client's context; null for neither
     * @param responded receives the response status, once
     */
    record Traced(@Nullable RequestTrace trace, IntConsumer responded) {

        private static final Traced NOT = new Traced(null, _ -> {});
    }
}
