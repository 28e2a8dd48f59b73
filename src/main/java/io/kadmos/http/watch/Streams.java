package io.kadmos.http.watch;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

import io.kadmos.access.ClientNetwork;
import io.kadmos.access.Principal;
import io.kadmos.dht.register.WatchHandle;
import io.kadmos.dht.register.WatchedKeys;
import io.kadmos.http.common.EventSources;
import io.kadmos.http.common.Exchange;
import io.kadmos.http.common.FrontEndRequests;
import io.kadmos.http.common.KeyPath;
import io.kadmos.http.connection.EventStreamWriter;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.limits.GatewaySettings;

/**
 * Change streams: {@code GET /kv/{key}?follow} and {@code GET /kv/?follow}. The response begins once the subscription
 * is live. After a transient failure, a browser gets an empty stream so that it reconnects. Thread-safe; the request
 * thread is released when the stream has started.
 */
@Component
public final class Streams {

    private final KeyPath keys;
    private final Duration deadline;
    private final KeyStream.Parts parts;

    Streams(GatewaySettings settings, KeyStream.Parts parts) {
        this.keys = new KeyPath(settings.maxKeyBytes());
        this.deadline = settings.requestDeadline();
        this.parts = parts;
    }

    /** Writes the response. */
    public void handle(Exchange exchange) throws IOException {
        HttpServletRequest request = exchange.request();
        HttpServletResponse response = exchange.response();
        if (request.getMethod().equals("HEAD")) {
            throw new Problem(Kind.METHOD_NOT_ALLOWED, "a change stream must be requested with GET")
                    .withHeader("Allow", "GET");
        }
        WatchQuery query = WatchQuery.parse(request, keys);
        Principal principal = exchange.requester().principal();
        ClientNetwork client = ClientNetwork.of(request.getRemoteAddr());
        List<String> readable = principal.readable();
        WatchedKeys followed = query.keys(principal, readable);
        if (query.wantsInitial()) {
            response.setHeader("Kadmos-Initial", "true"); // tells a mirror that a node has responded
        }
        try {
            resumeOrReset(query, followed, mirror -> new KeyStream(parts,
                    new KeyStream.Subject(followed, query.hasValues(), principal, readable), client, mirror), exchange);
        } catch (Problem problem) {
            if (!EventSources.tryDefer(problem, request, response)) {
                throw problem;
            }
            FrontEndRequests.noteFailure(request, problem);
        }
    }

    private void resumeOrReset(WatchQuery query, WatchedKeys followed,
            Function<@Nullable MirrorPosition, KeyStream> streams, Exchange exchange) throws IOException {
        MirrorPosition start = query.wantsInitial() ? MirrorPosition.start(followed) : null;
        Optional<String> position = query.since().map(EventIds::withoutProgress);
        MirrorPosition resumed = start == null ? null : position.flatMap(MirrorPosition::parse).orElse(null);
        long since = resumed != null ? resumed.changes() : position.map(ResumeToken::parse).orElse(WatchHandle.NOW);
        try {
            if (start != null && query.since().isPresent() && (resumed == null || resumed.scope() != start.scope())) {
                throw new Problem(Kind.TOO_OLD, "the event ID was issued for other keys");
            }
            begin(streams.apply(resumed != null ? resumed : start), since, query.since().orElse(""), exchange);
        } catch (Problem problem) {
            if (problem.kind() != Kind.TOO_OLD || !(query.wantsReset() || query.wantsInitial())) {
                throw problem;
            }
            KeyStream fresh = streams.apply(start);
            fresh.announceReset();
            begin(fresh, WatchHandle.NOW, "", exchange);
        }
    }

    private void begin(KeyStream stream, long position, String id, Exchange exchange) throws IOException {
        parts.followers().enter(stream);
        boolean hasBegun = false;
        try {
            stream.begin(position, id, deadline);
            exchange.response().setHeader("Kadmos-Heartbeat", Long.toString(KeyStream.HEARTBEAT.toSeconds()));
            EventStreamWriter.start(exchange.request(), exchange.response(), stream);
            hasBegun = true;
        } finally {
            if (!hasBegun) {
                stream.ended();
            }
        }
    }
}
