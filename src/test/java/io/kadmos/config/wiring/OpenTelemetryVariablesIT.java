package io.kadmos.config.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.ConfigDataApplicationContextInitializer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

import io.kadmos.LogLines;
import io.kadmos.config.settings.SettingsOnly;
import io.kadmos.dht.channel.Keyring;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.node.NodeIdentity;
import io.kadmos.dht.record.DiskId;
import io.kadmos.observability.RequestSpan;
import io.kadmos.observability.Tracing;

/** Tests the standard {@code OTEL_*} environment variables, with a collector on loopback. */
@Isolated("it reads the log")
final class OpenTelemetryVariablesIT {

    private static final String LOGGER = "io.kadmos.observability.SpanExport";

    private final BlockingQueue<Export> exports = new LinkedBlockingQueue<>();
    private final Map<String, Object> variables = new HashMap<>(
            Map.of("KADMOS_TRACING_SAMPLE", "1", "OTEL_BSP_SCHEDULE_DELAY", "10"));
    private HttpServer collector;
    private String url;

    private record Export(String path, String authorization, Map<String, String> resource) {}

    @BeforeEach
    void startCollector() throws IOException {
        collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/", this::receive);
        collector.start();
        url = "http://127.0.0.1:" + collector.getAddress().getPort();
    }

    @AfterEach
    void stopCollector() {
        collector.stop(0);
    }

    @Test
    void usesEndpointHeadersServiceNameAndResourceAttributes() {
        variables.putAll(Map.of("OTEL_EXPORTER_OTLP_ENDPOINT", url + "/otlp",
                "OTEL_EXPORTER_OTLP_HEADERS", "Authorization=Bearer%20abc", "OTEL_SERVICE_NAME", "store",
                "OTEL_RESOURCE_ATTRIBUTES", "team=a%20b,service.namespace=shop", "OTEL_PROPAGATORS", "b3",
                "OTEL_METRICS_EXPORTER", "prometheus"));
        Export export = exported();
        assertThat(export.path()).isEqualTo("/otlp/v1/traces");
        assertThat(export.authorization()).isEqualTo("Bearer abc");
        assertThat(export.resource()).containsAllEntriesOf(Map.of("service.name", "store", "team", "a b",
                "service.namespace", "shop", "service.instance.id", "alice"));
    }

    @Test
    void prefersTheMostSpecificEndpoint() {
        variables.put("OTEL_EXPORTER_OTLP_ENDPOINT", url + "/general");
        variables.put("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", url + "/traces");
        Export export = exported();
        assertThat(export.path()).isEqualTo("/traces");
        assertThat(export.resource()).containsEntry("service.name", "kadmos");

        variables.putAll(Map.of("KADMOS_TRACING_ENDPOINT", url + "/own", "OTEL_SDK_DISABLED", "true",
                "OTEL_EXPORTER_OTLP_PROTOCOL", "grpc", "OTEL_SERVICE_NAME", "store"));
        export = exported();
        assertThat(export.path()).isEqualTo("/own");
        assertThat(export.resource()).containsEntry("service.name", "store");
    }

    /** The library reads the real environment and the system properties by itself. */
    @Test
    void treatsAnEmptyValueAsNotSet() {
        variables.put("OTEL_EXPORTER_OTLP_ENDPOINT", url);
        System.setProperty("otel.exporter.otlp.traces.endpoint", "");
        try {
            assertThat(exported().path()).isEqualTo("/v1/traces");
        } finally {
            System.clearProperty("otel.exporter.otlp.traces.endpoint");
        }
    }

    @Test
    void usesTheSamplerUnlessKadmosHasItsOwn() {
        variables.putAll(Map.of("OTEL_EXPORTER_OTLP_ENDPOINT", url, "OTEL_TRACES_SAMPLER", "always_off"));
        run(context -> assertThat(isTraced(context)).isTrue());

        variables.remove("KADMOS_TRACING_SAMPLE");
        variables.put("OTEL_TRACES_SAMPLER", "always_on");
        run(context -> assertThat(List.of(1, 2, 3, 4, 5, 6, 7, 8)).allMatch(_ -> isTraced(context)));
    }

    @ParameterizedTest
    @CsvSource({"OTEL_SDK_DISABLED, true", "OTEL_TRACES_EXPORTER, none", "OTEL_EXPORTER_OTLP_ENDPOINT, ''"})
    void tracesNothingWhenSwitchedOff(String name, String value) {
        variables.put("OTEL_EXPORTER_OTLP_ENDPOINT", url);
        variables.put(name, value);
        run(context -> assertThat(context.getBeansOfType(Tracing.class)).isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"OTEL_EXPORTER_OTLP_ENDPOINT, collector:4318, URL", "OTEL_EXPORTER_OTLP_PROTOCOL, grpc, gRPC",
            "OTEL_EXPORTER_OTLP_HEADERS, Bearer hush, OTEL_EXPORTER_OTLP_HEADERS",
            "OTEL_TRACES_EXPORTER, zipkin, zipkin"})
    void startsWithAWarningWhenAVariableIsUnusable(String name, String value, String cause) {
        variables.put("OTEL_EXPORTER_OTLP_ENDPOINT", url);
        variables.put(name, value);
        assertThat(LogLines.warnings(LOGGER, () -> run(context -> assertThat(isTraced(context)).isFalse())))
                .singleElement().asString().contains("tracing is off", cause).doesNotContain("hush");
    }

    @Test
    void anUnusableVariableAlsoTurnsOffItsOwnEndpoint() {
        variables.putAll(Map.of("KADMOS_TRACING_ENDPOINT", url + "/own", "OTEL_RESOURCE_ATTRIBUTES", "broken"));
        assertThat(LogLines.warnings(LOGGER, () -> run(context -> assertThat(isTraced(context)).isFalse())))
                .singleElement()
                .asString().contains("otel.resource.attributes");
    }

    private Export exported() {
        Export[] received = new Export[1];
        run(context -> {
            assertThat(isTraced(context)).isTrue();
            try {
                received[0] = exports.poll(1, TimeUnit.MINUTES);
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
        return Objects.requireNonNull(received[0], "no span arrived");
    }

    private static boolean isTraced(ApplicationContext context) {
        RequestSpan span = context.getBean(Tracing.class).begin("GET", "/kv/{key}", null);
        boolean isTraced = span.trace() != null;
        span.responded(200);
        return isTraced;
    }

    private void run(Consumer<ApplicationContext> check) {
        String source = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        new ApplicationContextRunner()
                .withInitializer(context -> context.getEnvironment().getPropertySources().replace(source,
                        new SystemEnvironmentPropertySource(source, variables)))
                .withInitializer(new ConfigDataApplicationContextInitializer())
                .withUserConfiguration(SettingsOnly.class, TracingConfiguration.class)
                .withBean(NodeIdentity.class, () -> new NodeIdentity("kadmos", "alice", new DiskId(1, 2),
                        Endpoint.of(new byte[]{127, 0, 0, 1}, 7400), "test", Keyring.insecure("kadmos")))
                .run(check::accept);
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            Map<String, String> resource = new HashMap<>();
            ExportTraceServiceRequest.parseFrom(exchange.getRequestBody()).getResourceSpans(0).getResource()
                    .getAttributesList().forEach(each -> resource.put(each.getKey(), each.getValue().getStringValue()));
            exchange.sendResponseHeaders(200, -1);
            exports.add(new Export(exchange.getRequestURI().getPath(),
                    Objects.toString(exchange.getRequestHeaders().getFirst("Authorization"), ""), resource));
        }
    }
}
