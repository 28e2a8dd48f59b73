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

    /** The first two bytes of a UTF-8 character, decoded as ISO-8859-1. */
    private static final Pattern UTF_8_CHARACTER = Pattern.compile("[\\xC2-\\xF4][\\x80-\\xBF]");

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
            if (!SettingNames.claims(read)) {
                continue;
            }
            if (name.indexOf('\0') >= 0) {
                SettingWarnings.warn(file.getName() + " is encoded in UTF-16, which garbles all its values: it must"
                        + " be ASCII or ISO-8859-1");
                return;
            }
            if (UTF_8_CHARACTER.matcher(String.valueOf(file.getProperty(name))).find()) {
                SettingWarnings.warn(file.getName() + " is read as ISO-8859-1, which garbles the UTF-8 characters in "
                        + read + ": write them as \\uXXXX, or use a YAML file");
            }
        }
    }
}
