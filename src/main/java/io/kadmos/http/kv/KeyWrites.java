package io.kadmos.http.kv;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.register.Written;
import io.kadmos.http.access.RequestAudit;
import io.kadmos.http.common.BodyReader;
import io.kadmos.http.common.BodyRules;
import io.kadmos.http.common.Exchange;
import io.kadmos.http.common.KeyPath;
import io.kadmos.http.common.Parameter;
import io.kadmos.http.common.Query;
import io.kadmos.http.common.RequestBody;
import io.kadmos.http.common.RequestHeaders;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.KeyValueService;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.limits.Reserved;
import io.kadmos.service.lock.HolderGuard;
import io.kadmos.service.lock.LockService;
import io.kadmos.service.value.MergePatch;
import io.kadmos.service.value.ValueUpdate;

/** Handles PUT, POST, PATCH and DELETE of one key, on the thread of the request. Thread-safe. */
@Component
record KeyWrites(KeyValueService service, LockService locks, HolderGuard guard, KeyPath paths, BodyReader bodies) {

    private static final List<String> METHOD_OVERRIDES = List.of("X-HTTP-Method-Override", "X-HTTP-Method",
            "X-Method-Override");

    void put(Exchange exchange, Key key) throws IOException {
        store(exchange, key, null);
    }

    private void store(Exchange exchange, Key key, @Nullable Problem ifEmpty) throws IOException {
        Query query = exchange.query();
        WriteOptions options = RequestHeaders.writeOptions(exchange.request(), Optional.empty())
                .withTtlOfPut(query.once(Parameter.TTL));
        HolderGuard.Guarded put = given -> service.put(exchange.requester(), key,
                RequestBody.content(exchange.request(), ifEmpty), given);
        exchange.stored(query.hasGuard()
                ? guard.once(exchange.requester(), key, options, claim(query), put)
                : put.write(options));
    }

    /** Runs a write that can be repeated, under the lock of {@code ?lockKey&ID} if the request names one. */
    private Written guarded(Exchange exchange, Key key, WriteOptions options, HolderGuard.Guarded write)
            throws IOException {
        Query query = exchange.query();
        return query.hasGuard()
                ? guard.repeating(exchange.requester(), key, options, claim(query), write)
                : write.write(options);
    }

    private HolderGuard.Claim claim(Query query) {
        return new HolderGuard.Claim(paths.names().of(query.once(Parameter.LOCK_KEY).orElseThrow()),
                query.once(Parameter.HOLDER_ID).orElseThrow());
    }

    /** A POST without a function stores like PUT, unless anything suggests that the client meant something else. */
    void post(Exchange exchange, Key key) throws IOException {
        HttpServletRequest request = exchange.request();
        for (String name : METHOD_OVERRIDES) {
            if (request.getHeader(name) != null) {
                throw new Problem(Kind.BAD_REQUEST, name + " is not supported; send the request with that method");
            }
        }
        store(exchange, key, new Problem(Kind.BAD_REQUEST, "POST on a key must have a body to store, or one of ?add=5,"
                + " ?append and ?touch&ttl=30s; use PUT to store an empty value"));
    }

    void update(Exchange exchange, Key key) throws IOException {
        HttpServletRequest request = exchange.request();
        Query query = Query.of(request);
        Optional<String> add = query.once(Parameter.ADD);
        boolean appends = query.selects(Parameter.APPEND);
        boolean touches = query.selects(Parameter.TOUCH);
        if (Stream.of(add.isPresent(), appends, touches).filter(Boolean::booleanValue).count() != 1
                || (touches && query.once(Parameter.TTL).isEmpty())) {
            throw new Problem(Kind.BAD_REQUEST, "an update must have exactly one of ?add=5, ?append and"
                    + " ?touch&ttl=30s");
        }
        if (query.once(Parameter.INITIAL_TTL).isPresent() && query.once(Parameter.TTL).isPresent()) {
            throw new Problem(Kind.BAD_REQUEST, "\"initialTtl\" cannot be combined with \"ttl\" or \"touch\"");
        }
        if (!appends) {
            BodyRules.refuseBody(request);
            change(exchange, key, add.<ValueUpdate>map(ValueUpdate.Add::parse).orElseGet(ValueUpdate.Touch::new));
            return;
        }
        BodyRules.requireLength(request);
        String contentType = RequestHeaders.contentType(request);
        String contentEncoding = RequestHeaders.contentEncoding(request);
        try (Reserved<Bytes> more = bodies.read(request)) {
            change(exchange, key,
                    new ValueUpdate.Append(new Body(contentType, contentEncoding, more.get()), bodies.maxBytes()));
        }
    }

    void patch(Exchange exchange, Key key) throws IOException {
        HttpServletRequest request = exchange.request();
        if (!RequestHeaders.hasType(MergePatch.CONTENT_TYPE, request)) {
            throw new Problem(Kind.UNSUPPORTED_MEDIA_TYPE, "PATCH must have \"Content-Type: " + MergePatch.CONTENT_TYPE
                    + "\"")
                    .withHeader("Accept-Patch", MergePatch.CONTENT_TYPE);
        }
        BodyRules.requireLength(request);
        try (Reserved<Bytes> patch = bodies.read(request)) {
            change(exchange, key, MergePatch.parse(patch.get(), bodies.maxBytes()));
        }
    }

    private void change(Exchange exchange, Key key, ValueUpdate change) throws IOException {
        Query query = exchange.query();
        Optional<String> ttl = query.once(Parameter.TTL);
        Written written = guarded(exchange, key,
                RequestHeaders.writeOptions(exchange.request(), ttl.or(() -> query.once(Parameter.INITIAL_TTL))),
                options -> service.update(exchange.requester(), key, change, ttl.isEmpty(), options));
        exchange.stored(written);
        HttpServletResponse response = exchange.response();
        Body value = written.applied().value();
        if (change instanceof ValueUpdate.Add && value != null) {
            response.setStatus(HttpServletResponse.SC_OK);
            response.setContentType(ValueUpdate.TEXT);
            response.setContentLength(value.value().length());
            RequestAudit.end(exchange.request(), response); // a client that does not read can block the next line
            response.getOutputStream().write(value.value().array());
        }
    }

    void delete(Exchange exchange, Key key) throws IOException {
        HttpServletRequest request = exchange.request();
        WriteOptions options = RequestHeaders.writeOptions(request, Optional.empty());
        if (isUnlock(request)) {
            locks.requireNoState(exchange.requester(), key);
        }
        exchange.written(guarded(exchange, key, options, given -> service.delete(exchange.requester(), key, given)),
                HttpServletResponse.SC_NO_CONTENT);
    }

    /** Whether a DELETE is what Terraform sends as its {@code unlock_method}: it describes a body, even if empty. */
    private static boolean isUnlock(HttpServletRequest delete) {
        return delete.getHeader("Content-MD5") != null && "application/json".equals(delete.getHeader("Content-Type"));
    }
}
