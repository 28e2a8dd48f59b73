package io.kadmos.observability;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.ResourceConfiguration;
import io.opentelemetry.sdk.autoconfigure.spi.ConfigurationException;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.node.NodeIdentity;

/**
 * Sends spans to a collector, once each, through a queue of {@value #MAX_QUEUE} spans. OpenTelemetry's
 * autoconfiguration applies the {@code OTEL_*} variables. They are often set for a whole machine or namespace, so an
 * unusable one never stops the node.
 */
final class SpanExport {

    private static final Logger LOG = LoggerFactory.getLogger(SpanExport.class);
    /** A few megabytes, and the spans of about one second of a busy node; further spans are dropped. */
    private static final int MAX_QUEUE = 4096;
    private static final int MAX_BATCH = 512;
    /** Short, because an operator who has just sent a request looks for its trace. */
    private static final Duration DELAY = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /** Without retries, which would only fill the queue. */
    private static final Map<String, String> DEFAULTS = Map.of("otel.bsp.max.queue.size", "" + MAX_QUEUE,
            "otel.bsp.max.export.batch.size", "" + MAX_BATCH, "otel.bsp.schedule.delay", "" + DELAY.toMillis(),
            "otel.bsp.export.timeout", "" + TIMEOUT.toMillis(), "otel.exporter.otlp.timeout", "" + TIMEOUT.toMillis(),
            "otel.java.exporter.otlp.retry.disabled", "true");
    /** A node exports only traces, only over HTTP, and reads {@code traceparent} itself. */
    private static final Map<String, String> FIXED = Map.of("otel.metrics.exporter", "none", "otel.logs.exporter",
            "none", "otel.propagators", "none", "otel.exporter.otlp.traces.protocol", "http/protobuf");

    private SpanExport() {}

    /**
     * A provider that sends the spans of a node to a collector. By default, a caller that sends a trace context decides
     * whether its request is traced; otherwise chance decides.
     */
    static SdkTracerProvider to(TracingSettings settings, NodeIdentity identity) {
        if (settings.endpoint() != null || !settings.otel().isEmpty()) {
            try {
                return autoconfigured(settings, identity);
            } catch (ConfigurationException | IllegalArgumentException e) {
                LOG.warn("an OTEL_* variable is invalid, so tracing is off: {}", describe(e));
            }
        }
        return SdkTracerProvider.builder().setSampler(Sampler.alwaysOff()).build();
    }

    private static SdkTracerProvider autoconfigured(TracingSettings settings, NodeIdentity identity) {
        Map<String, @Nullable String> overrides = new HashMap<>();
        // The library would reject an empty variable, which the specification treats as not set.
        settings.otel().forEach((name, value) -> overrides.put(name, value.isEmpty() ? null : value));
        overrides.putAll(FIXED);
        if (settings.endpoint() != null) {
            overrides.putAll(Map.of("otel.exporter.otlp.traces.endpoint", settings.endpoint().toString(),
                    "otel.traces.exporter", "otlp", "otel.sdk.disabled", "false"));
        } else if (TracingSettings.exporterSetting(settings.otel(), "protocol").filter("grpc"::equals).isPresent()) {
            throw new ConfigurationException("gRPC is not supported; OTEL_EXPORTER_OTLP_PROTOCOL must be"
                    + " http/protobuf, with the collector's HTTP endpoint (usually port 4318)");
        }
        boolean hasSampler = settings.isSampleDefault() && overrides.get("otel.traces.sampler") != null;
        return AutoConfiguredOpenTelemetrySdk.builder().disableShutdownHook().addPropertiesSupplier(() -> DEFAULTS)
                .addPropertiesCustomizer(_ -> overrides)
                .addResourceCustomizer((_, config) -> resource(identity)
                        .merge(ResourceConfiguration.createEnvironmentResource(config)))
                .addSamplerCustomizer((configured, _) -> hasSampler ? configured : sampler(settings))
                .addSpanExporterCustomizer((exporter, _) -> new CollectorMonitor(exporter, target(settings)))
                .build().getOpenTelemetrySdk().getSdkTracerProvider();
    }

    /** The library quotes a list of headers that it cannot parse, credentials included. */
    private static String describe(RuntimeException failure) {
        String message = String.valueOf(failure.getMessage());
        return message.contains("header")
                ? "OTEL_EXPORTER_OTLP_HEADERS must be a comma-separated list of name=value, with percent-encoded values"
                : message;
    }

    /** The setting that names the collector, for the log. */
    private static String target(TracingSettings settings) {
        return settings.endpoint() != null
                ? "kadmos.tracing.endpoint=" + settings.endpoint()
                : "OTLP endpoint=" + TracingSettings.exporterSetting(settings.otel(), "endpoint").orElse("")
                        .replaceFirst("//[^/]*@", "//");
    }

    private static Sampler sampler(TracingSettings settings) {
        return Sampler.parentBased(Sampler.traceIdRatioBased(settings.sample()));
    }

    private static Resource resource(NodeIdentity identity) {
        return Resource.getDefault().merge(Resource.create(Attributes.of(
                AttributeKey.stringKey("service.name"), "kadmos",
                AttributeKey.stringKey("service.namespace"), identity.clusterName(),
                AttributeKey.stringKey("service.instance.id"), identity.nodeName(),
                AttributeKey.stringKey("service.version"), identity.release())));
    }
}
