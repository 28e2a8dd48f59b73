package io.kadmos.config.startup;

import java.time.Duration;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.unit.DataSize;

import io.kadmos.config.settings.Setting;

/** Checks the settings of the web server on which a node's limits for connections and memory depend. */
public final class WebServerSettings {

    private WebServerSettings() {}

    /** Aborts the start if a value is out of range. */
    public static void check(Environment environment) {
        Binder binder = Binder.get(environment);
        timeout(binder, "server.tomcat.keep-alive-timeout", Duration.ofHours(24));
        timeout(binder, "server.tomcat.connection-timeout", Duration.ofMinutes(10));
        String connections = "server.tomcat.max-connections";
        binder.bind(connections, Integer.class).ifBound(count -> Setting.range(connections, count, 1, 1_000_000));
        // A key of 512 bytes, percent-encoded, takes 1536. Every connection has a buffer of this size.
        String header = "server.max-http-request-header-size";
        binder.bind(header, DataSize.class).ifBound(size -> Setting.range(header, size.toBytes(), 4 << 10, 64 << 10));
    }

    private static void timeout(Binder binder, String name, Duration max) {
        binder.bind(name, Duration.class).ifBound(time -> Setting.range(name, time, Duration.ofSeconds(1), max));
    }
}
