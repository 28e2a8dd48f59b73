package io.kadmos.http.watch;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.stereotype.Component;

import io.kadmos.dht.register.WatchHandle;
import io.kadmos.dht.register.WatchedKeys;
import io.kadmos.http.GatewaySettings;
import io.kadmos.http.Operations;
import io.kadmos.http.access.KeyAccess;
import io.kadmos.http.connection.EventStreamWriter;
import io.kadmos.http.kv.KeyHandlers;
import io.kadmos.http.kv.KeyPath;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * Change streams: {@code GET /kv/{key}?follow} and {@code GET /kv/?follow}. The response begins once the subscription
 * is live. After a transient failure, a browser gets an empty stream so that it reconnects. Thread-safe; the request
 * thread is released when the stream has started.
 */
@Component
final class Streams implements KeyHandlers.Handler {

    private final KeyPath keys;
    private final KeyAccess access;
    private final Duration deadline;
    private final KeyStream.Parts parts;

    Streams(GatewaySettings settings, KeyAccess access, KeyStream.Parts parts) {
        this.keys = new KeyPath(settings.maxKeyBytes());
        this.access = access;
        this.deadline = settings.requestDeadline();
        this.parts = parts;
    }

    @Override
    public void handle(HttpServletRequest request, HttpServletResponse response, Operations traced)
            throws IOException {
        if (request.getMethod().equals("HEAD")) {
            throw new Problem(Kind.METHOD_NOT_ALLOWED, "a change stream must be requested with GET")
                    .withHeader("Allow", "GET");
        }
        WatchQuery query = WatchQuery.parse(request, keys);
        KeyAccess.Client client = access.of(request);
        List<String> readable = client.readable();
        WatchedKeys followed = query.keys(readable);
        try {
            resumeOrReset(query, () -> new KeyStream(parts, followed, query.hasValues(), client, readable), request,
                    response);
        } catch (Problem problem) {
            if (problem.kind() != Kind.NOT_APPLIED || !isEventSource(request)) {
                throw problem;
            }
            EventStreamWriter.setHeaders(response);
            response.getOutputStream().write(Messages.notNow(problem));
        }
    }

    /** A browser's {@code EventSource} stops reconnecting after any response that is not a stream. */
    private static boolean isEventSource(HttpServletRequest request) {
        return EventStreamWriter.CONTENT_TYPE.equals(request.getHeader("Accept"));
    }

    private void resumeOrReset(WatchQuery query, Supplier<KeyStream> streams, HttpServletRequest request,
            HttpServletResponse response) throws IOException {
        try {
            if (parts.messages().ids().isForeign(query.since())) {
                throw new Problem(Kind.TOO_OLD, "the event ID was issued by another cluster; reconnect without it,"
                        + " then list the keys");
            }
            begin(streams.get(), query.since(), request, response);
        } catch (Problem problem) {
            if (problem.kind() != Kind.TOO_OLD || !query.wantsReset()) {
                throw problem;
            }
            KeyStream fresh = streams.get();
            fresh.announceReset();
            begin(fresh, WatchHandle.NOW, request, response);
        }
    }

    private void begin(KeyStream stream, long since, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        parts.followers().enter(stream);
        boolean hasBegun = false;
        try {
            stream.begin(since, deadline);
            EventStreamWriter.start(request, response, stream);
            hasBegun = true;
        } finally {
            if (!hasBegun) {
                stream.ended();
            }
        }
    }
}
