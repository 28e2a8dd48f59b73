package io.kadmos.config.settings;

import java.util.Map;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Logs questionable settings that do not abort startup. */
public final class SettingWarnings {

    private static final Logger LOG = LoggerFactory.getLogger("io.kadmos.Kadmos");
    private static final Pattern UNUSUAL_END = Pattern.compile("\\A\\P{Graph}|\\P{Graph}\\z");

    private SettingWarnings() {}

    /** Logs a warning. */
    public static void warn(String message) {
        LOG.warn("{}", message);
    }

    /** Warns about a character that another node may lack. It stays, because a cluster depends on its key. */
    static void checkSecret(String source, String secret) {
        if (UNUSUAL_END.matcher(secret).find()) {
            warn(source + " begins or ends with a character that is not visible ASCII, such as a line feed or a byte"
                    + " order mark. It is part of the key, so every node must have it, and removing it changes the"
                    + " key.");
        }
    }

    /** Overrides a setting, whatever its source, and logs a warning with both values and the reason. */
    public static void replace(ConfigurableEnvironment environment, String name, String value, String reason) {
        LOG.warn("{}={} is ignored and \"{}\" is used instead: {}", name, environment.getProperty(name), value, reason);
        environment.getPropertySources().addFirst(new MapPropertySource("replaced " + name, Map.of(name, value)));
    }
}
