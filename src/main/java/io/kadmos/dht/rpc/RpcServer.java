package io.kadmos.dht.rpc;

import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.channel.Channel;
import io.kadmos.dht.channel.MessageDelivery;
import io.kadmos.dht.channel.Traffic;
import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.message.Envelope;
import io.kadmos.dht.message.MessageCodec;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.ListSlots;
import io.kadmos.dht.message.Request.RowsRequest;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.Response.Disagrees.Cause;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.TraceContext;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Serves requests from other nodes, with one handler per request type (protocol.md W8, W10). A duplicate that arrives
 * while the handler is running is ignored. A duplicate that arrives later gets the cached response, if there is one.
 * When overloaded, the server responds with {@code Busy}. Event loop only.
 */
final class RpcServer {

    /**
     * Maximum number of concurrent requests; further requests get {@code Busy}. This is enough for several peers to
     * reach their in-flight limits at the same time.
     */
    static final int MAX_WORKING = 2_048;
    /**
     * A handler that has not responded after this time is assumed to be stuck, and its request is dropped to free
     * capacity.
     */
    static final Duration ABANDONED_AFTER = Duration.ofSeconds(60);

    private static final Logger LOG = LoggerFactory.getLogger(RpcServer.class);

    private final Channel channel;
    private final EventLoop loop;
    private final HybridClock clock;
    private final Consumer<NodeEvent> events;
    private final MessageCodec codec = new MessageCodec();
    private final Map<Class<? extends Request>, RequestHandler<Request>> handlers = new HashMap<>();
    private final Map<ExchangeId, Exchange> working = new LinkedHashMap<>();
    private final ResponseCache recent = new ResponseCache();
    private final WaitingRequests waiting;

    /** A server without handlers. */
    RpcServer(Channel channel, EventLoop loop, HybridClock clock, Consumer<NodeEvent> events) {
        this.channel = channel;
        this.loop = loop;
        this.clock = clock;
        this.events = events;
        this.waiting = new WaitingRequests(channel, loop);
        on(ListSlots.class, this::list);
    }

    /** Sets the handler for the requests of a type. Fails if the type has one. */
    <R extends Request> void on(Class<R> type, RequestHandler<? super R> handler) {
        RequestHandler<Request> typed = (request, caller, responder) -> handler.handle(type.cast(request), caller,
                responder);
        if (handlers.putIfAbsent(type, typed) != null) {
            throw new IllegalStateException("a handler is already registered for " + type.getSimpleName());
        }
    }

    /** Handles a request from another node. */
    void received(Contact caller, Envelope envelope, Request request) {
        long nowNanos = nowNanos();
        ExchangeId id = new ExchangeId(caller.id(), envelope.requestId());
        dropAbandoned(nowNanos);
        if (working.containsKey(id) || repeatResponse(caller, id, nowNanos)) {
            return;
        }
        RequestHandler<Request> handler = handlers.get(request.getClass());
        if (handler == null) {
            respond(caller, id, new Response.Unsupported());
        } else if (working.size() >= capacity(caller, request)) {
            respond(caller, id, new Response.Busy());
        } else {
            Exchange exchange = new Exchange(caller, envelope, request, nowNanos);
            working.put(id, exchange);
            run(handler, request, caller, exchange);
        }
    }

    /** Handles a reminder: resends the response if it is cached, and otherwise does nothing. */
    void reminded(Contact caller, long requestId) {
        repeatResponse(caller, new ExchangeId(caller.id(), requestId), nowNanos());
    }

    /** Handles a request that this version does not support. */
    void unknown(Contact caller, long requestId) {
        respond(caller, new ExchangeId(caller.id(), requestId), new Response.Unsupported());
    }

    /** Rejects a request temporarily. The response is not cached, so a retransmission may be accepted. */
    void refuse(Contact caller, long requestId) {
        respond(caller, new ExchangeId(caller.id(), requestId), new Response.Busy());
    }

    /** Responds to a process that lost an identity conflict to another process with the same disk (protocol.md B8). */
    void contest(Contact caller, long requestId) {
        respond(caller, new ExchangeId(caller.id(), requestId), new Response.Disagrees(Cause.DISK_TAKEN,
                "another process, which replaced it"));
    }

    /**
     * Executes a local request, a subrequest or a request that has waited. The response is delivered at most once,
     * possibly before this method returns.
     */
    void handleOwn(Contact caller, Request request, Consumer<Response> responder) {
        RequestHandler<Request> handler = handlers.get(request.getClass());
        if (handler == null) {
            responder.accept(new Response.Unsupported());
        } else {
            run(handler, request, caller, responder);
        }
    }

    private void list(ListSlots request, Contact caller, Consumer<Response> responder) {
        List<RowsRequest> requests = request.requests();
        ListedSlots replies = new ListedSlots(requests.size(), responder);
        for (int i = 0; i < requests.size(); i++) {
            int query = i;
            handleOwn(caller, requests.get(i), listed -> replies.responded(query, listed));
        }
    }

    private void run(RequestHandler<Request> handler, Request request, Contact caller, Consumer<Response> responder) {
        try {
            handler.handle(request, caller, responder);
        } catch (RuntimeException e) {
            // Top-level exception handler: a bug in a request handler aborts only its own request.
            reportBug(request.typeName() + " handler", e);
            responder.accept(new Response.Busy());
        }
    }

    /**
     * Half of the capacity is reserved for validated addresses, so replays cannot starve peers (protocol.md W15). Their
     * handshakes get more, because no response of a new sender instance counts before one (protocol.md W18).
     */
    private int capacity(Contact caller, Request request) {
        if (channel.isUnverified(caller.endpoint())) {
            return MAX_WORKING / 2;
        }
        return request instanceof Request.Hello ? 2 * MAX_WORKING : MAX_WORKING;
    }

    private boolean repeatResponse(Contact caller, ExchangeId id, long nowNanos) {
        return switch (recent.find(id, nowNanos)) {
            case ResponseCache.Found.Repeat(var cached) -> {
                channel.reply(caller, cached.array(), Traffic.ORDINARY);
                yield true;
            }
            case ResponseCache.Found.OnItsWay() -> true;
            case ResponseCache.Found.Unknown() -> false;
        };
    }

    private void responded(Exchange exchange, Response response) {
        if (!exchange.equals(working.get(exchange.id))) {
            return;
        }
        long nowNanos = nowNanos();
        byte[] bytes = nowNanos <= exchange.deadlineNanos ? encode(exchange.id, response) : null;
        if (bytes != null && mustWait(exchange.caller, bytes.length)) {
            waiting.add(exchange.id, new WaitingRequests.Waiting(exchange.caller.id(), bytes.length,
                    exchange.deadlineNanos, () -> handleOwn(exchange.caller, exchange.request, exchange),
                    () -> working.remove(exchange.id, exchange)));
            return;
        }
        working.remove(exchange.id);
        waiting.remove(exchange.id);
        Duration elapsed = Duration.ofNanos(nowNanos - exchange.sinceNanos);
        events.accept(new NodeEvent.RequestServed(exchange.type, elapsed));
        if (exchange.trace != null) {
            LOG.debug("request served traceparent={} type={} from={} micros={}", exchange.trace, exchange.type,
                    exchange.caller, elapsed.toNanos() / 1000);
            events.accept(new NodeEvent.TracedRequestServed(exchange.trace, exchange.caller, exchange.type,
                    response.typeName(), elapsed));
        }
        if (bytes != null) {
            MessageDelivery sending = channel.reply(exchange.caller, bytes, exchange.traffic);
            if (channel.isUnverified(exchange.caller.endpoint())) {
                return;
            }
            if (!exchange.request.isReexecuted() || sending.state() != MessageDelivery.State.SENT) {
                recent.remember(exchange.id, Bytes.wrap(bytes), sending, nowNanos);
            }
        }
    }

    private boolean mustWait(Contact caller, int responseBytes) {
        return !channel.hasCapacity(caller.id(), responseBytes) && !channel.isUnverified(caller.endpoint());
    }

    private void respond(Contact caller, ExchangeId id, Response response) {
        channel.reply(caller, encode(id, response), Traffic.ORDINARY);
    }

    private byte[] encode(ExchangeId id, Response response) {
        return codec.encode(new Envelope(id.requestId(), 0, clock.latest(), response));
    }

    private void dropAbandoned(long nowNanos) {
        Iterator<Exchange> oldestFirst = working.values().iterator();
        while (oldestFirst.hasNext() && nowNanos - oldestFirst.next().sinceNanos >= ABANDONED_AFTER.toNanos()) {
            oldestFirst.remove();
        }
    }

    private void reportBug(String where, RuntimeException cause) {
        LOG.error("unexpected exception: where={}", where, cause);
        events.accept(new NodeEvent.BugCaught(where));
    }

    private long nowNanos() {
        return loop.uptime().toNanos();
    }

    /** A request in progress and the destination of its response. */
    private final class Exchange implements Consumer<Response> {

        private final ExchangeId id;
        private final Contact caller;
        private final @Nullable TraceContext trace;
        private final String type;
        private final Request request;
        private final Traffic traffic;
        private final long sinceNanos;
        private final long deadlineNanos;

        Exchange(Contact caller, Envelope envelope, Request request, long nowNanos) {
            this.id = new ExchangeId(caller.id(), envelope.requestId());
            this.caller = caller;
            this.trace = envelope.trace();
            this.type = request.typeName();
            this.request = request;
            this.traffic = envelope.isBulk() ? Traffic.BULK : Traffic.ORDINARY;
            this.sinceNanos = nowNanos;
            this.deadlineNanos = nowNanos + envelope.deadlineMillis() * 1_000_000L;
        }

        /** Accepts the first response and ignores any other. */
        @Override
        public void accept(Response response) {
            responded(this, response);
        }
    }
}
