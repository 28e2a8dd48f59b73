package io.kadmos.observability;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.node.NodeIdentity;
import io.kadmos.dht.record.TraceContext;

/**
 * Exports traces of sampled client requests over OTLP. A trace has a span for the request at the gateway, a client span
 * for each RPC, and a server span at each replica that responded. A client's {@code traceparent} decides whether its
 * request is traced; other requests are sampled at random. A separate thread exports the spans and drops those that it
 * cannot send in time. Thread-safe.
 */
public final class Tracing implements Consumer<NodeEvent>, AutoCloseable {

    /** How long shutdown waits for the last spans to be exported. */
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(1);
    /**
     * The methods allowed in span names. Any other method becomes {@code _OTHER}, so that a client cannot create new
     * names.
     */
    private static final Set<String> METHODS = Set.of("GET", "HEAD", "PUT", "DELETE", "POST", "PATCH", "OPTIONS",
            "LOCK", "UNLOCK", "PROPFIND", "MKCOL", "COPY", "MOVE", "PROPPATCH");

    private final SdkTracerProvider provider;
    private final Tracer tracer;
    private final Id self;

    /** Traces what happens at a node. */
    Tracing(SdkTracerProvider provider, Id self) {
        this.provider = provider;
        this.tracer = provider.get("io.kadmos");
        this.self = self;
    }

    /** Sends spans to the collector that the settings name. */
    public static Tracing to(TracingSettings settings, NodeIdentity identity) {
        return new Tracing(SpanExport.to(settings, identity), identity.id());
    }

    /**
     * Begins the span of a request for keys.
     *
     * @param route the template of the path, which contains no key
     * @param parent the trace context of the client; null if it sent none
     */
    public RequestSpan begin(String method, String route, @Nullable TraceContext parent) {
        String known = METHODS.contains(method) ? method : "_OTHER";
        Span span = tracer.spanBuilder(known + " " + route).setSpanKind(SpanKind.SERVER)
                .setParent(parent == null ? Context.root() : SpanContexts.remote(parent))
                .setAttribute(SpanAttributes.METHOD, known).setAttribute(SpanAttributes.ROUTE, route).startSpan();
        return new RequestSpan(span, parent, tracer, self);
    }

    /** Makes the span of a request of another node that this node has served. Event loop only. */
    @Override
    public void accept(NodeEvent event) {
        if (event instanceof NodeEvent.TracedRequestServed(var trace, var caller, var type, var response, var elapsed)
                && trace.isSampled()) {
            Instant end = Instant.now();
            tracer.spanBuilder(type).setSpanKind(SpanKind.SERVER).setParent(SpanContexts.remote(trace))
                    .setAttribute(SpanAttributes.SYSTEM, "kadmos").setAttribute(SpanAttributes.RPC_METHOD, type)
                    .setAttribute(SpanAttributes.OUTCOME, response)
                    .setAttribute(SpanAttributes.CLIENT_ADDRESS, caller.endpoint().host())
                    .setAttribute(SpanAttributes.CLIENT_PORT, (long) caller.endpoint().port())
                    .setStartTimestamp(end.minus(elapsed)).startSpan().end(end);
        }
    }

    /** Exports the remaining spans, waiting at most {@link #FLUSH_TIMEOUT}. */
    @Override
    public void close() {
        provider.shutdown().join(FLUSH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
}
