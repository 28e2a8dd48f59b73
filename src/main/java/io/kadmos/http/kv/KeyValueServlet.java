package io.kadmos.http.kv;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.Applied;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.Written;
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

    private static final String METHODS = "GET, HEAD, PUT, POST, PATCH, DELETE";
    private static final Set<String> PARAMETERS_OF_VALUES = Set.of("ttl");
    /** A read ignores "ttl", so that a client can use one URL to write a key and to read it. */
    private static final Set<String> PARAMETERS_OF_READS = Set.of("consistency", "wait", "follow", "ttl");
    private static final Set<String> FUNCTIONS = Set.of("add", "append", "touch", "ttl", "initialTtl");

    private final transient KeyPath keys;
    private final transient BodyReader bodies;
    private final int maxValueBytes;
    private final transient OperationIds operationIds = new OperationIds(new SecureRandom());
    private final transient Results results;
    private final transient Operations operations;
    private final transient RequestTracing tracing;
    private final transient Admission admission;
    private final transient KeyHandlers handlers;
    private final transient ProblemWriter problems;

    public KeyValueServlet(GatewaySettings settings, Operations operations, RequestTracing tracing, Admission admission,
            KeyHandlers handlers, ProblemWriter problems) {
        this.keys = new KeyPath(settings.maxKeyBytes());
        this.maxValueBytes = settings.maxValueBytes();
        this.bodies = new BodyReader(settings.maxValueBytes(), admission);
        this.results = new Results(settings.maxValueBytes());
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
                case "PUT" -> put(request, response, traced);
                case "POST" -> post(request, response, traced);
                case "PATCH" -> patch(request, response, traced);
                case "DELETE" -> delete(request, response, traced);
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
        Query query = query(request, PARAMETERS_OF_READS);
        Consistency consistency = query.consistency();
        Conditions conditions = EntityTags.conditions(request);
        if (consistency == Consistency.LOCAL) {
            response.setHeader("Kadmos-Consistency", "local");
        }
        ReadOutcome outcome = query.once("wait").isPresent()
                ? handlers.waits().read(request, key, conditions, traced)
                : traced.get(key, consistency, admission);
        respond(Results.found(outcome, consistency), conditions, request, response);
    }

    private void respond(Read.Value value, Conditions conditions, HttpServletRequest request,
            HttpServletResponse response) throws IOException {
        try {
            new ValueResponse(value, request, response, Instant.now()).write(conditions);
        } finally {
            admission.release(value.body().value().length());
        }
    }

    private void put(HttpServletRequest request, HttpServletResponse response, Operations traced) throws IOException {
        Key key = keys.parse(request.getRequestURI());
        Query query = query(request, PARAMETERS_OF_VALUES);
        Duration timeToLive = query.once("ttl").map(TimeToLive::parse).orElse(null);
        Conditions conditions = conditionsOfMutation(request);
        OpId op = operationIds.of(request, "PUT", key);
        String contentType = ContentTypes.of(request);
        String contentEncoding = ContentEncodings.of(request);
        BodyRules.requireLength(request);
        Bytes value = bodies.read(request);
        Written written;
        try {
            Effect change = new Effect.Put(new Body(contentType, contentEncoding, value), timeToLive);
            written = write(request, traced, key, new Mutation(op, conditions, change));
        } finally {
            admission.release(value.length());
        }
        setWriteHeaders(written, response);
        describe(written.applied(), response);
    }

    /** Many operations, or one of the functions that the query names. */
    private void post(HttpServletRequest request, HttpServletResponse response, Operations traced) throws IOException {
        if (request.getRequestURI().equals(KeyPath.PREFIX)) {
            handlers.batches().handle(request, response, traced);
        } else {
            change(request, response, traced);
        }
    }

    private void change(HttpServletRequest request, HttpServletResponse response, Operations traced)
            throws IOException {
        Key key = keys.parse(request.getRequestURI());
        Query query = query(request, FUNCTIONS);
        Optional<String> add = query.once("add");
        Optional<String> append = query.once("append");
        Optional<String> touch = query.once("touch");
        if (Stream.of(add, append, touch).flatMap(Optional::stream).count() != 1
                || append.or(() -> touch).filter(text -> !text.isEmpty()).isPresent()
                || (touch.isPresent() && query.once("ttl").isEmpty())) {
            throw new Problem(Kind.BAD_REQUEST, "POST on a key must have exactly one of ?add=5, ?append and"
                    + " ?touch&ttl=30s; use PUT to set a value");
        }
        if (query.once("initialTtl").isPresent() && query.once("ttl").isPresent()) {
            throw new Problem(Kind.BAD_REQUEST, "\"initialTtl\" cannot be combined with \"ttl\" or \"touch\"");
        }
        if (append.isEmpty()) {
            BodyRules.refuseBody(request);
            change(request, response, traced, key, add.<Update>map(Update.Add::parse).orElseGet(Update.Touch::new));
            return;
        }
        BodyRules.requireLength(request);
        String contentType = ContentTypes.of(request);
        String contentEncoding = ContentEncodings.of(request);
        Bytes more = bodies.read(request);
        try {
            change(request, response, traced, key,
                    new Update.Append(new Body(contentType, contentEncoding, more), maxValueBytes));
        } finally {
            admission.release(more.length());
        }
    }

    private void patch(HttpServletRequest request, HttpServletResponse response, Operations traced) throws IOException {
        Key key = keys.parse(request.getRequestURI());
        var _ = query(request, PARAMETERS_OF_VALUES);
        if (!ContentTypes.is(MergePatch.CONTENT_TYPE, request)) {
            throw new Problem(Kind.UNSUPPORTED_MEDIA_TYPE, "PATCH must have \"Content-Type: " + MergePatch.CONTENT_TYPE
                    + "\"")
                    .withHeader("Accept-Patch", MergePatch.CONTENT_TYPE);
        }
        BodyRules.requireLength(request);
        Bytes patch = bodies.read(request);
        try {
            change(request, response, traced, key, MergePatch.parse(patch, maxValueBytes));
        } finally {
            admission.release(patch.length());
        }
    }

    private void change(HttpServletRequest request, HttpServletResponse response, Operations traced, Key key,
            Update change) throws IOException {
        Query query = new Query(request.getQueryString());
        Optional<String> ttl = query.once("ttl");
        Duration timeToLive = ttl.or(() -> query.once("initialTtl")).map(TimeToLive::parse).orElse(null);
        OpId op = operationIds.of(request, change.kind(), key);
        Written written = write(request, traced, key,
                new Mutation(op, conditionsOfMutation(request), new Effect.Update(change, timeToLive, ttl.isEmpty())));
        setWriteHeaders(written, response);
        describe(written.applied(), response);
        Body value = written.applied().value();
        if (change instanceof Update.Add && value != null) {
            response.setStatus(HttpServletResponse.SC_OK);
            response.setContentType(Update.TEXT);
            response.setContentLength(value.value().length());
            response.getOutputStream().write(value.value().array());
        }
    }

    private static void setWriteHeaders(Written written, HttpServletResponse response) {
        response.setStatus(written.applied().created()
                ? HttpServletResponse.SC_CREATED
                : HttpServletResponse.SC_NO_CONTENT);
        response.setHeader("Kadmos-Replicas", written.durable() + "/" + written.replicas());
        written.applied().fence().ifPresent(fence -> response.setHeader("Kadmos-Fence", Long.toString(fence)));
    }

    /** The value that is there now. */
    private static void describe(Applied applied, HttpServletResponse response) {
        response.setHeader("ETag", EntityTags.of(applied.version()));
        response.setHeader("Kadmos-Version", applied.version().text());
        Optional.ofNullable(applied.expiresAt()).map(Instant::toString)
                .ifPresent(time -> response.setHeader("Kadmos-Expires-At", time));
    }

    private void delete(HttpServletRequest request, HttpServletResponse response, Operations traced) {
        Key key = keys.parse(request.getRequestURI());
        var _ = query(request, Set.of());
        Conditions conditions = conditionsOfMutation(request);
        OpId op = operationIds.of(request, "DELETE", key);
        setWriteHeaders(write(request, traced, key, new Mutation(op, conditions, new Effect.Delete())), response);
        response.setStatus(HttpServletResponse.SC_NO_CONTENT);
    }

    private Written write(HttpServletRequest request, Operations traced, Key key, Mutation mutation) {
        return results.written(traced.write(key, mutation, admission),
                OperationIds.idempotencyKey(request).isPresent());
    }

    /**
     * A condition that cannot be evaluated must not be ignored, as the write would be unconditional; unless there is an
     * If-Match, in whose favor RFC 9110 §13.1.4 ignores it.
     */
    private static Conditions conditionsOfMutation(HttpServletRequest request) {
        if (request.getHeader("Content-Range") != null) {
            throw new Problem(Kind.BAD_REQUEST, "Content-Range is not supported on " + request.getMethod());
        }
        Conditions conditions = EntityTags.conditions(request);
        if (conditions.ifMatch() == null && request.getHeader("If-Unmodified-Since") != null) {
            throw new Problem(Kind.BAD_REQUEST, "If-Unmodified-Since is not supported on writes because dates are too"
                    + " coarse; use If-Match");
        }
        return conditions;
    }

    /** The checked query. A repeated "ttl" or an unknown consistency is rejected even where it would be ignored. */
    private static Query query(HttpServletRequest request, Set<String> supported) {
        Query query = new Query(request.getQueryString()).of(supported);
        var _ = query.once("ttl");
        var _ = query.consistency();
        return query;
    }
}
