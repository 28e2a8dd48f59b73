package io.kadmos.config.startup;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.kadmos.format.BuildVersion;

/** Builds the output of {@code --help} from the setting metadata and defaults, and that of {@code --version}. */
final class HelpText {

    private static final String USAGE = """
            Kadmos is a replicated, linearizable key-value store with an HTTP API.

            java -jar kadmos.jar [serve] [--name=value ...]   start one node
            java -jar kadmos.jar demo [--help]                start 5 to 64 nodes in one process, for local trials
            java -jar kadmos.jar dev [-- COMMAND]             start an empty node for an application's tests
            java -jar kadmos.jar COMMAND [--help]             run one of the client commands below
            java -jar kadmos.jar --help                       print this help
            java -jar kadmos.jar --version                    print the version

            With the archive, the first three commands are "kadmos serve", "kadmos demo" and "kadmos dev".
            --local-cluster starts the demo with its data in target/local-cluster.

            Settings can also be environment variables (KADMOS_NODE_DATADIR=/data for --kadmos.node.data-dir=/data)
            or entries in an application.yml. Spring Boot's settings apply too. See docs/reference/configuration.md.

            Client commands:

            """;

    /** One line of a description, wrapped at a space so that the help fits into 100 columns. */
    private static final Pattern LINE = Pattern.compile("(\\S.{0,93}|\\S+)(?: +|$)");

    /** Replaces those descriptions of Spring Boot that are missing, contain markup or do not hold for a node. */
    private static final Map<String, String> OWN_DESCRIPTIONS = Map.of(
            "server.forward-headers-strategy", "With none, X-Forwarded-For is ignored. With native, the client address"
                    + " is the one that a proxy with a private address reports, also for the rate limit.",
            "server.tomcat.use-relative-redirects", "Whether the redirect to the console omits the scheme and host.",
            "management.server.port", "HTTP port for health checks and metrics. It has no authentication.");

    private HelpText() {}

    /** The commands, and the settings of Kadmos and those of Spring Boot that operators change, with their defaults. */
    static String help(Set<String> commands) {
        Map<String, String> defaults = SettingNames.defaults();
        List<SettingMetadata> described = SettingMetadata.read().stream()
                .filter(each -> !each.isRemoved() && defaults.containsKey(each.name())).toList();
        return USAGE + wrapped(String.join(", ", commands))
                + section("Kadmos settings", described, defaults, "kadmos.")
                + section("Spring Boot server settings", described, defaults, "server.")
                + section("Spring Boot management server settings", described, defaults, "management.server.");
    }

    /** The name and the version of this program. */
    static String version() {
        return BuildVersion.text() + "\n";
    }

    private static String section(String title, List<SettingMetadata> settings, Map<String, String> defaults,
            String prefix) {
        return settings.stream().filter(each -> each.name().startsWith(prefix))
                .map(each -> "  --" + each.name() + "=" + defaults.get(each.name()) + "\n" + description(each))
                .sorted().distinct().collect(Collectors.joining("", "\n" + title + ", with their defaults:\n\n", ""));
    }

    private static String description(SettingMetadata setting) {
        String range = setting.range().map(each -> " Must be " + each + ".").orElse("");
        String summary = OWN_DESCRIPTIONS.getOrDefault(setting.name(), setting.summary());
        return wrapped(summary + range);
    }

    private static String wrapped(String text) {
        return LINE.matcher(text).results().map(line -> "      " + line.group(1) + "\n").collect(Collectors.joining());
    }
}
