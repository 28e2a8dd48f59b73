package io.kadmos.config.wiring;

import java.net.URI;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.StreamSupport;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.StringUtils;

import io.kadmos.config.settings.KadmosSettings;
import io.kadmos.dht.node.NodeIdentity;
import io.kadmos.http.common.RequestTracing;
import io.kadmos.observability.RequestSpan;
import io.kadmos.observability.Tracing;
import io.kadmos.observability.TracingSettings;

/** Wires tracing if a collector is configured. Otherwise no OpenTelemetry class is loaded. */
@Configuration(proxyBeanMethods = false)
@Conditional(TracingConfiguration.IsWanted.class)
class TracingConfiguration {

    @Bean
    Tracing tracing(KadmosSettings settings, NodeIdentity identity, ConfigurableEnvironment environment) {
        String endpoint = settings.tracing().endpoint();
        return Tracing.to(new TracingSettings(endpoint == null ? null : URI.create(endpoint),
                settings.tracing().sample(), isSampleDefault(environment), otel(environment)), identity);
    }

    @Bean
    RequestTracing requestTracing(Tracing tracing) {
        return (method, route, parent) -> {
            RequestSpan span = tracing.begin(method, route, parent);
            return new RequestTracing.Traced(span.trace(), span::responded);
        };
    }

    /** The bundled {@code application.yml} is always one source of the sample. */
    private static boolean isSampleDefault(ConfigurableEnvironment environment) {
        ConfigurationPropertyName name = ConfigurationPropertyName.of("kadmos.tracing.sample");
        return StreamSupport.stream(ConfigurationPropertySources.get(environment).spliterator(), false)
                .filter(source -> source.getConfigurationProperty(name) != null).count() <= 1;
    }

    /** OpenTelemetry's settings from all sources, under their property names. */
    private static Map<String, String> otel(ConfigurableEnvironment environment) {
        Map<String, String> otel = new HashMap<>();
        environment.getPropertySources().stream().filter(EnumerablePropertySource.class::isInstance)
                .map(each -> (EnumerablePropertySource<?>) each).forEach(source -> {
                    for (String given : source.getPropertyNames()) {
                        String name = given.toLowerCase(Locale.ROOT).replace('_', '.').replace('-', '.');
                        if (name.startsWith("otel.")) {
                            otel.putIfAbsent(name, Objects.toString(source.getProperty(given), "").strip());
                        }
                    }
                });
        return otel;
    }

    /** Whether a collector is configured. The default endpoint is blank, which means none. */
    static final class IsWanted implements Condition {

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return StringUtils.hasText(context.getEnvironment().getProperty("kadmos.tracing.endpoint"))
                    || TracingSettings.asksForTraces(otel((ConfigurableEnvironment) context.getEnvironment()));
        }
    }
}
