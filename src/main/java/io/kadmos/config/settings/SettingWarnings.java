package io.kadmos.config.settings;

import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Logs questionable settings that do not abort startup. */
public final class SettingWarnings {

    private static final Logger LOG = LoggerFactory.getLogger("io.kadmos.Kadmos");

    private SettingWarnings() {}

    /** Logs a warning. */
    public static void warn(String message) {
        LOG.warn("{}", message);
    }

    /** Overrides a setting, whatever its source, and logs a warning with both values and the reason. */
    public static void replace(ConfigurableEnvironment environment, String name, String value, String reason) {
        LOG.warn("{}={} is ignored and \"{}\" is used instead: {}", name, environment.getProperty(name), value, reason);
        environment.getPropertySources().addFirst(new MapPropertySource("replaced " + name, Map.of(name, value)));
    }
}
