package io.kadmos.http.kv;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Instant;
import java.util.Set;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.http.Admission;
import io.kadmos.http.EntityTags;
import io.kadmos.http.GatewaySettings;
import io.kadmos.http.Operations;
import io.kadmos.http.RequestTracing;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;
import io.kadmos.http.problem.ProblemWriter;

/**
 * {@code /kv/{key}}: parses a request, calls the node once, and turns the outcome into a response. It is a servlet and
 * not a controller, because the key is the raw path, and because a request needs nothing that Spring would do for it.
 * Runs on the thread of the request.
 */
public final class KeyValueServlet extends HttpServlet {

    /** The methods that keys support. */
    public static final String METHODS = "GET, HEAD, PUT, POST, PATCH, DELETE, LOCK, UNLOCK, PROPFIND, MKCOL, OPTIONS";
    /** A read ignores "ttl", so that a client can use one URL to write a key and to read it. */
    private static final Set<String> PARAMETERS_OF_READS = Set.of("consistency", "wait", "follow", "ttl");

    private final transient KeyPath keys;
    private final transient KeyWrites writes;
    private final transient Locks locks;
    private final transient Operations operations;
    private final transient RequestTracing tracing;
    private final transient Admission admission;
    private final transient KeyHandlers handlers;
    private final transient ProblemWriter problems;

    public KeyValueServlet(GatewaySettings settings, Operations operations, RequestTracing tracing, Admission admission,
            KeyHandlers handlers, ProblemWriter problems) {
        this.keys = new KeyPath(settings.maxKeyBytes());
        this.locks = new Locks(settings, admission, handlers.permissions(), handlers.largeValues());
        this.writes = new KeyWrites(settings, admission, handlers.largeValues(), handlers.writeWindow(), locks);
        this.operations = operations;
        this.tracing = tracing;
        this.admission = admission;
        this.handlers = handlers;
        this.problems = problems;
    }

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response) throws IOException {
        RequestTracing.Followed followed = tracing.begin(request);
        int status = HttpServletResponse.SC_INTERNAL_SERVER_ERROR; // if the handler throws
        try {
            handle(request, response, operations.under(followed.trace()));
            status = response.getStatus();
        } finally {
            followed.responded().accept(status);
        }
    }

    private void handle(HttpServletRequest request, HttpServletResponse response, Operations traced)
            throws IOException {
        try {
            switch (request.getMethod()) {
                case "GET", "HEAD" -> get(request, response, traced);
                case "PUT" -> writes.put(request, response, traced);
                case "POST" -> post(request, response, traced);
                case "PATCH" -> writes.patch(request, response, traced);
                case "DELETE" -> writes.delete(request, response, traced);
                case "LOCK" -> locks.lock(request, response, traced);
                case "UNLOCK" -> locks.unlock(request, response, traced);
                case "PROPFIND", "MKCOL" -> handlers.folders().handle(request, response, traced);
                case "OPTIONS" -> options(response);
                default -> throw notAllowed();
            }
        } catch (Problem problem) {
            problems.write(EntityTags.explainWeakTag(problem, request), request, response);
        }
    }

    /** The problem of every other method. */
    public static Problem notAllowed() {
        return new Problem(Kind.METHOD_NOT_ALLOWED, "the method must be one of " + METHODS).withHeader("Allow",
                METHODS);
    }

    /** Changes, many keys, or the value of one. */
    private void get(HttpServletRequest request, HttpServletResponse response, Operations traced) throws IOException {
        if (new Query(request.getQueryString()).once("follow").isPresent()) {
            handlers.streams().handle(request, response, traced);
        } else if (request.getRequestURI().equals(KeyPath.PREFIX)) {
            handlers.listings().handle(request, response, traced);
        } else {
            read(request, response, traced);
        }
    }

    private void read(HttpServletRequest request, HttpServletResponse response, Operations traced) throws IOException {
        Key key = keys.parse(request.getRequestURI());
        Query query = Query.checked(request, PARAMETERS_OF_READS);
        Consistency consistency = query.consistency();
        Conditions conditions = EntityTags.conditions(request);
        if (consistency == Consistency.LOCAL) {
            response.setHeader("Kadmos-Consistency", "local");
        }
        ReadOutcome outcome = query.once("wait").isPresent()
                ? handlers.waits().read(request, key, conditions, traced)
                : traced.get(key, consistency, admission);
        respond(Results.found(outcome, consistency), conditions, request, response, traced);
    }

    private void respond(Read.Value value, Conditions conditions, HttpServletRequest request,
            HttpServletResponse response, Operations traced) throws IOException {
        try {
            new ValueResponse(value, request, response, Instant.now()).write(conditions,
                    ResponseBody.Downloads.of(handlers.largeValues(), traced));
        } finally {
            admission.release(value.body().value().length());
        }
    }

    /** A batch, or a write of one key. */
    private void post(HttpServletRequest request, HttpServletResponse response, Operations traced) throws IOException {
        if (request.getRequestURI().equals(KeyPath.PREFIX)) {
            handlers.batches().handle(request, response, traced);
        } else if (new Query(request.getQueryString()).hasFunction()) {
            writes.update(request, response, traced);
        } else {
            writes.post(request, response, traced);
        }
    }

    /** Class 1 is WebDAV without locking (RFC 4918 §18): LOCK and UNLOCK have the meaning that Terraform gives them. */
    private static void options(HttpServletResponse response) {
        response.setHeader("Allow", METHODS);
        response.setHeader("DAV", "1");
        response.setContentLength(0);
    }
}
