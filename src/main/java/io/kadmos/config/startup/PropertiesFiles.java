package io.kadmos.config.startup;

import java.util.regex.Pattern;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;

import io.kadmos.config.settings.SettingWarnings;

/**
 * Reports {@code .properties} files that Spring misreads because it decodes them as ISO-8859-1. The node does not
 * correct a value: a data directory or a secret that changed would cut the node off from its data or peers.
 */
final class PropertiesFiles {

    /** A zero byte of UTF-16, or the first two bytes of a UTF-8 character, decoded as ISO-8859-1. */
    private static final Pattern GARBLED = Pattern.compile("\\x00|[\\xC2-\\xF4][\\x80-\\xBF]");

    private PropertiesFiles() {}

    /** No message contains a value, which may be a secret. */
    static void check(ConfigurableEnvironment environment) {
        environment.getPropertySources().stream().filter(OriginTrackedMapPropertySource.class::isInstance)
                .filter(each -> each.getName().contains(".properties"))
                .forEach(each -> check((OriginTrackedMapPropertySource) each));
    }

    private static void check(OriginTrackedMapPropertySource file) {
        for (String name : file.getPropertyNames()) {
            // Spring drops all other characters from a name, a byte order mark included.
            String read = name.replaceAll("[^\\p{Graph}]", "");
            if (SettingNames.claims(read) && GARBLED.matcher(String.valueOf(file.getProperty(name))).find()) {
                SettingWarnings.warn(file.getName() + " is read as ISO-8859-1, which garbles the UTF-8 or UTF-16"
                        + " characters in " + read + ": save it as ASCII with \\uXXXX escapes, or use a YAML file");
            }
        }
    }
}
