package io.kadmos.observability;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;

import io.kadmos.dht.event.NodeEvent;

/** The metrics that a node registers only after its first request to or from another node. */
public final class RpcMetrics {

    private RpcMetrics() {}

    /** What Prometheus would read after one request in each direction. */
    public static String scrape() {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        NodeMeters meters = new NodeMeters(registry);
        meters.accept(new NodeEvent.CallEnded("ping", NodeEvent.CallEnd.ANSWERED, Duration.ofMillis(1)));
        meters.accept(new NodeEvent.RequestServed("ping", Duration.ofMillis(1)));
        return registry.scrape();
    }
}
