package io.kadmos.observability;

import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where spans go and which requests are traced. The settings of Kadmos take precedence over OpenTelemetry's.
 *
 * @param endpoint {@code kadmos.tracing.endpoint}; null if it is not set
 * @param sample {@code kadmos.tracing.sample}
 * @param isSampleDefault whether the operator did not set the sample, so that OpenTelemetry's sampler may apply
 * @param otel OpenTelemetry's settings under their property names, such as {@code otel.service.name}; an empty
 *        value counts as not set
 */
public record TracingSettings(@Nullable URI endpoint, double sample, boolean isSampleDefault,
        Map<String, String> otel) {

    /** Copies the map. */
    public TracingSettings {
        otel = Map.copyOf(otel);
    }

    /** Whether OpenTelemetry's settings name a collector and do not switch tracing off. */
    public static boolean asksForTraces(Map<String, String> otel) {
        return exporterSetting(otel, "endpoint").isPresent() && !Boolean.parseBoolean(otel.get("otel.sdk.disabled"))
                && !"none".equals(otel.get("otel.traces.exporter"));
    }

    /** A setting of the OTLP exporter: the one for traces, or else the one for all signals. */
    static Optional<String> exporterSetting(Map<String, String> otel, String name) {
        return Stream.of("otel.exporter.otlp.traces.", "otel.exporter.otlp.")
                .map(prefix -> otel.getOrDefault(prefix + name, "")).filter(value -> !value.isEmpty()).findFirst();
    }

    /** Omits the values of OpenTelemetry's settings, because headers contain credentials. */
    @Override
    public String toString() {
        return "TracingSettings[" + endpoint + ", " + sample + ", " + otel.keySet() + "]";
    }
}
