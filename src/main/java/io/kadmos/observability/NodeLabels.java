package io.kadmos.observability;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.jspecify.annotations.Nullable;

/** The info metric, which lets a query join the name, zone and version of a node to any of its other series. */
public record NodeLabels(String name, @Nullable String zone, String version) implements MeterBinder {

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("kadmos.node.info", () -> 1).description("Always 1; the labels describe this node")
                .tags("name", name, "zone", zone == null ? "" : zone, "version", version).register(registry);
    }
}
