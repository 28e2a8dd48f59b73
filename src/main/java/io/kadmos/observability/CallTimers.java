package io.kadmos.observability;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.HashMap;
import java.util.Map;

import io.kadmos.dht.event.NodeEvent.CallEnd;

/**
 * Timers for requests between nodes, by request type. A type's timers are created on its first request, so their number
 * is limited by the number of message types. Event loop only.
 */
final class CallTimers {

    private final MeterRegistry registry;
    private final Map<String, MeterTable<CallEnd, Timer>> made = new HashMap<>();
    private final Map<String, Timer> served = new HashMap<>();

    CallTimers(MeterRegistry registry) {
        this.registry = registry;
    }

    /** The timer of requests from this node to others. */
    Timer made(String type, CallEnd end) {
        return made.computeIfAbsent(type, this::register).of(end);
    }

    /** The timer of requests from other nodes to this one. */
    Timer served(String type) {
        return served.computeIfAbsent(type, _ -> Timer.builder("kadmos.rpc.server")
                .description("Time to serve a request from another node").tag("type", type)
                .register(registry));
    }

    private MeterTable<CallEnd, Timer> register(String type) {
        return new MeterTable<>(CallEnd.class, end -> Timer.builder("kadmos.rpc.client")
                .description("Time until a request to another node succeeded or failed")
                .tags("type", type, "outcome", LabelValues.of(end)).register(registry));
    }
}
