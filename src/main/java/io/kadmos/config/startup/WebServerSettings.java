package io.kadmos.config.startup;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.ToLongFunction;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.util.unit.DataSize;

import io.kadmos.config.settings.SettingWarnings;

/**
 * Checks Spring Boot's settings for the web server. A setting that has no effect on a node gets a warning. A value
 * outside the limits of a node is replaced by the nearest limit, also with a warning.
 */
public final class WebServerSettings {

    private static final String TOMCAT = "server.tomcat.";
    private static final long SECOND = Duration.ofSeconds(1).toMillis();
    private static final int MAX_CONNECTIONS = 1_000_000;
    /** A key of 512 bytes, percent-encoded, takes 1536. Every connection has a buffer of this size. */
    private static final Range HEADER_BYTES = new Range(4 << 10, 64 << 10, "B");

    private final ConfigurableEnvironment environment;
    private final Binder binder;

    /** The limits of a setting, and the suffix that Spring needs to read a number in their unit. */
    private record Range(long min, long max, String unit) {

        /** Tomcat reads a negative number as "unlimited", and so it does 0 for a timeout. */
        long nearest(long value) {
            boolean isUnlimited = value < 0 || (value == 0 && unit.equals("ms"));
            return value < min && isUnlimited ? max : Math.clamp(value, min, max);
        }
    }

    private WebServerSettings(ConfigurableEnvironment environment) {
        this.environment = environment;
        this.binder = Binder.get(environment);
    }

    /** Must be called with the environment of a context, before Spring binds the settings. */
    public static void check(Environment environment) {
        WebServerSettings settings = new WebServerSettings((ConfigurableEnvironment) environment);
        settings.reportWithoutEffect();
        settings.applyLimits();
    }

    private void reportWithoutEffect() {
        SequencedMap<String, String> reasons = new LinkedHashMap<>();
        for (String name : List.of("max-http-form-post-size", "max-part-count", "max-part-header-size")) {
            reasons.put(name, "a node reads no forms; kadmos.limits.max-value-bytes limits a value");
        }
        for (String name : List.of("resource.allow-caching", "resource.cache-max-size", "resource.cache-ttl",
                "additional-tld-skip-patterns")) {
            reasons.put(name, "Tomcat serves no files on a node");
        }
        if (binder.bind("spring.threads.virtual.enabled", Boolean.class).orElse(false)) {
            for (String name : List.of("threads.max", "threads.min-spare", "threads.max-queue-capacity")) {
                reasons.put(name, "each request has a virtual thread; kadmos.http.max-in-flight limits requests");
            }
        }
        reasons.forEach((name, reason) -> {
            if (isSet(TOMCAT + name)) {
                SettingWarnings.warn(TOMCAT + name + " has no effect: " + reason);
            }
        });
    }

    private void applyLimits() {
        limit(TOMCAT + "keep-alive-timeout", Duration.class, Duration::toMillis,
                new Range(SECOND, Duration.ofHours(24).toMillis(), "ms"));
        limit(TOMCAT + "connection-timeout", Duration.class, Duration::toMillis,
                new Range(SECOND, Duration.ofMinutes(10).toMillis(), "ms"));
        count("max-connections", 1, MAX_CONNECTIONS);
        count("accept-count", 1, 0xffff);
        count("processor-cache", -1, MAX_CONNECTIONS);
        count("max-parameter-count", 1, Integer.MAX_VALUE);
        if (binder.bind(TOMCAT + "max-keep-alive-requests", Integer.class).orElse(-1) != -1) {
            count("max-keep-alive-requests", 1, Integer.MAX_VALUE);
        }
        limit(TOMCAT + "max-swallow-size", DataSize.class, DataSize::toBytes, new Range(-1, 1L << 30, "B"));
        limit(TOMCAT + "max-http-response-header-size", DataSize.class, DataSize::toBytes, HEADER_BYTES);
        limit("server.max-http-request-header-size", DataSize.class, DataSize::toBytes, HEADER_BYTES);
    }

    /** Spring Boot skips a count of 0, which therefore must not become the tightest limit. */
    private void count(String name, int min, int max) {
        boolean isZeroSkipped = min > 0 && !name.equals("max-keep-alive-requests");
        limit(TOMCAT + name, Integer.class, value -> value == 0 && isZeroSkipped ? -1 : value, new Range(min, max, ""));
    }

    private <T> void limit(String name, Class<T> type, ToLongFunction<T> number, Range range) {
        Optional.ofNullable(binder.bind(name, type).orElse(null)).map(number::applyAsLong)
                .filter(value -> value != range.nearest(value))
                .ifPresent(value -> SettingWarnings.replace(environment, name, range.nearest(value) + range.unit(),
                        "it must be between " + range.min() + range.unit() + " and " + range.max() + range.unit()));
    }

    private boolean isSet(String name) {
        return binder.bind(name, Bindable.of(Object.class)).isBound()
                || binder.bind(name, Bindable.listOf(String.class)).isBound();
    }
}
