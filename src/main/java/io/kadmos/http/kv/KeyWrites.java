package io.kadmos.http.kv;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Applied;
import io.kadmos.dht.register.Commit;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.http.Admission;
import io.kadmos.http.EntityTags;
import io.kadmos.http.GatewaySettings;
import io.kadmos.http.LargeValues;
import io.kadmos.http.Operations;
import io.kadmos.http.WriteWindow;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/** Handles PUT, POST, PATCH and DELETE of one key, on the thread of the request. Thread-safe. */
final class KeyWrites {

    private static final Set<String> PARAMETERS_OF_VALUES = Set.of("ttl");
    private static final Set<String> PARAMETERS_OF_UPDATES = Set.of("add", "append", "touch", "ttl", "initialTtl");
    /** Terraform sends the ID of its lock with the state. */
    private static final Set<String> PARAMETERS_OF_PLAIN_POSTS = Set.of("ttl", "ID", "lockKey");
    private static final List<String> METHOD_OVERRIDES = List.of("X-HTTP-Method-Override", "X-HTTP-Method",
            "X-Method-Override");

    private final KeyPath keys;
    private final BodyReader bodies;
    private final int maxValueBytes;
    private final OperationIds operationIds = new OperationIds(new SecureRandom());
    private final Results results;
    private final Admission admission;
    private final LargeValues large;
    private final WriteWindow window;
    private final Locks locks;
    private final TerraformStates states;

    KeyWrites(GatewaySettings settings, Admission admission, LargeValues large, WriteWindow window, Locks locks) {
        this.locks = locks;
        this.states = new TerraformStates(admission, large);
        this.window = window;
        this.large = large;
        this.keys = new KeyPath(settings.maxKeyBytes());
        this.maxValueBytes = settings.maxValueBytes();
        this.bodies = new BodyReader(settings.maxValueBytes(), admission);
        this.results = new Results(settings.maxValueBytes());
        this.admission = admission;
    }

    void put(HttpServletRequest request, HttpServletResponse response, Operations traced) throws IOException {
        Key key = keys.parse(request.getRequestURI());
        Query query = Query.checked(request, PARAMETERS_OF_VALUES);
        Duration timeToLive = query.once("ttl").map(TimeToLive::parse).orElse(null);
        Conditions conditions = locks.fenced(key, conditionsOfMutation(request), request, traced);
        OpId op = operationIds.of(request, "PUT", key);
        Commit commit = new Commit(op, conditions, ContentTypes.of(request), ContentEncodings.of(request), timeToLive);
        BodyRules.requireLength(request);
        WriteOutcome outcome;
        try (RequestBody body = new RequestBody(request, large.limit().bytes(), large.limit()::exceeded, admission)) {
            Optional<Bytes> small = body.readIfAtMost(maxValueBytes);
            outcome = small.isPresent()
                    ? store(key, small.get(), commit, request, traced)
                    : upload(key, body, commit, request, traced);
        }
        Written written = results.written(outcome, OperationIds.idempotencyKey(request).isPresent());
        setWriteHeaders(written, response);
        describe(written.applied(), response);
    }

    private WriteOutcome store(Key key, Bytes value, Commit commit, HttpServletRequest request, Operations traced)
            throws IOException {
        if (value.length() == 0 && request.getMethod().equals("POST")) {
            throw new Problem(Kind.BAD_REQUEST, "POST on a key must have a body to store, or one of ?add=5, ?append"
                    + " and ?touch&ttl=30s; use PUT to store an empty value");
        }
        try {
            if (TerraformStates.isLock(value)) {
                var _ = states.requireNoState(key, traced);
            }
            Effect put = new Effect.Put(new Body(commit.contentType(), commit.contentEncoding(), value),
                    commit.timeToLive());
            Mutation mutation = new Mutation(commit.op(), commit.conditions(), put);
            return window.run(value.length(), () -> traced.write(key, mutation, admission));
        } finally {
            admission.release(value.length());
        }
    }

    /** Rejects what it can before the body is read, so that a client that awaits 100 Continue sends nothing. */
    private WriteOutcome upload(Key key, RequestBody body, Commit commit, HttpServletRequest request, Operations traced)
            throws IOException {
        // The condition of a retry may fail only because the first attempt was applied; the commit recognizes that.
        if (!commit.conditions().equals(Conditions.NONE) && OperationIds.idempotencyKey(request).isEmpty()
                && traced.get(key, Consistency.LINEARIZABLE) instanceof Read(var current)) {
            Optional<Version> version = current.map(Read.Value::version);
            if (!commit.conditions().hold(version)) {
                return new PreconditionFailed(version);
            }
        }
        large.requireSpace(request.getContentLengthLong(), traced);
        return large.write(key, body, () -> commit, traced, body::renew);
    }

    /** A POST without a function stores like PUT, unless anything suggests that the client meant something else. */
    void post(HttpServletRequest request, HttpServletResponse response, Operations traced) throws IOException {
        var _ = keys.parse(request.getRequestURI());
        for (String name : Query.checked(request, PARAMETERS_OF_UPDATES).names()) {
            if (!PARAMETERS_OF_PLAIN_POSTS.contains(name)) {
                throw Problem.invalid(Kind.BAD_REQUEST, "a query parameter", name, "ttl, ID or lockKey in a POST that"
                        + " stores a value; to update a value, use ?add=5, ?append or ?touch&ttl=30s");
            }
        }
        for (String name : METHOD_OVERRIDES) {
            if (request.getHeader(name) != null) {
                throw new Problem(Kind.BAD_REQUEST, name + " is not supported; send the request with that method");
            }
        }
        put(request, response, traced);
    }

    void update(HttpServletRequest request, HttpServletResponse response, Operations traced)
            throws IOException {
        Key key = keys.parse(request.getRequestURI());
        Query query = Query.checked(request, PARAMETERS_OF_UPDATES);
        Optional<String> add = query.once("add");
        Optional<String> append = query.once("append");
        Optional<String> touch = query.once("touch");
        if (Stream.of(add, append, touch).flatMap(Optional::stream).count() != 1
                || append.or(() -> touch).filter(text -> !text.isEmpty()).isPresent()
                || (touch.isPresent() && query.once("ttl").isEmpty())) {
            throw new Problem(Kind.BAD_REQUEST, "an update must have exactly one of ?add=5, ?append and"
                    + " ?touch&ttl=30s");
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

    void patch(HttpServletRequest request, HttpServletResponse response, Operations traced) throws IOException {
        Key key = keys.parse(request.getRequestURI());
        var _ = Query.checked(request, PARAMETERS_OF_VALUES);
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

    static void setWriteHeaders(Written written, HttpServletResponse response) {
        response.setStatus(written.applied().created()
                ? HttpServletResponse.SC_CREATED
                : HttpServletResponse.SC_NO_CONTENT);
        response.setHeader("Kadmos-Replicas", written.durable() + "/" + written.replicas());
        written.applied().fence().ifPresent(fence -> response.setHeader("Kadmos-Fence", Long.toString(fence)));
    }

    /** The value that is there now. */
    static void describe(Applied applied, HttpServletResponse response) {
        response.setHeader("ETag", EntityTags.of(applied.version()));
        response.setHeader("Kadmos-Version", applied.version().text());
        Optional.ofNullable(applied.expiresAt()).map(Instant::toString)
                .ifPresent(time -> response.setHeader("Kadmos-Expires-At", time));
    }

    void delete(HttpServletRequest request, HttpServletResponse response, Operations traced) throws IOException {
        Key key = keys.parse(request.getRequestURI());
        var _ = Query.checked(request, Set.of());
        Conditions conditions = conditionsOfMutation(request);
        OpId op = operationIds.of(request, "DELETE", key);
        if (TerraformStates.isUnlock(request)) {
            var _ = states.requireNoState(key, traced);
        }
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
    static Conditions conditionsOfMutation(HttpServletRequest request) {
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

}
