package io.kadmos.observability;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;

import io.kadmos.dht.call.RequestTrace;
import io.kadmos.dht.event.NodeEvent.CallEnd;
import io.kadmos.dht.record.TraceContext;

/** The span of an RPC. The caller creates it, because a node that does not respond creates no span. */
record RpcSpan(Span span) implements RequestTrace.TracedRpc {

    @Override
    public TraceContext context() {
        return SpanContexts.of(span);
    }

    @Override
    public void ended(CallEnd end) {
        String word = LabelValues.of(end);
        span.setAttribute(SpanAttributes.OUTCOME, word);
        if (end != CallEnd.ANSWERED) {
            span.setStatus(StatusCode.ERROR).setAttribute(SpanAttributes.ERROR, word);
        }
        span.end();
    }
}
