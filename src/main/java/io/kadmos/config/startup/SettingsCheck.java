package io.kadmos.config.startup;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.CommandLinePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;

import io.kadmos.config.settings.Setting;
import io.kadmos.config.settings.SettingException;
import io.kadmos.config.settings.SettingWarnings;

/**
 * Reports configuration mistakes that Spring would ignore silently. A mistake aborts startup if it may weaken
 * security or lose a setting; any other mistake gets a warning. Runs before the first bean is
 * created, so a failed check has created no directory and sent no message.
 */
final class SettingsCheck implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    /** The settings of Kadmos that have a default and work with an empty value. An empty host is loopback. */
    private static final Set<String> MAY_BE_EMPTY = Set.of("kadmos.peer.bind-host",
            "kadmos.kubernetes.service-account-dir");
    private static final String PATH_MAPPING = "management.endpoints.web.path-mapping";

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        ConfigurableEnvironment environment = context.getEnvironment();
        SettingNames names = new SettingNames();
        PropertiesFiles.check(environment);
        UnknownSettings.check(environment, names);
        checkEmptyValues(environment, names);
        checkOtherArguments(environment);
        reportMovedEndpoints(environment);
        reportOpenPeerPort(environment);
        if (context instanceof WebServerApplicationContext) {
            ListeningAddresses.check(environment);
        }
    }

    private static void checkEmptyValues(ConfigurableEnvironment environment, SettingNames names) {
        for (String name : names.needingValues()) {
            String value = environment.getProperty(name);
            if (value == null || !value.isBlank()) {
                continue;
            }
            if (name.startsWith("kadmos.") && !MAY_BE_EMPTY.contains(name)) {
                throw Setting.refusal(name, value, "non-empty; omit the setting to use the default, "
                        + names.defaultOf(name));
            }
            SettingWarnings.warn(name + " is empty, so its default does not apply; omit the setting to use "
                    + names.defaultOf(name));
        }
    }

    private static void checkOtherArguments(ConfigurableEnvironment environment) {
        String arguments = environment.getPropertySources().stream()
                .filter(CommandLinePropertySource.class::isInstance).findFirst()
                .map(each -> (String) each.getProperty(CommandLinePropertySource.DEFAULT_NON_OPTION_ARGS_PROPERTY_NAME))
                .orElse("");
        List<String> others = Stream.of(arguments.split(","))
                .filter(each -> !each.isBlank() && !each.equals(CommandLine.SERVE)).toList();
        if (!others.isEmpty()) {
            throw new SettingException("unknown argument \"" + others.getFirst() + "\": a setting must be written as"
                    + " --name=value, a file as --spring.config.additional-location=FILE, and JVM options must come"
                    + " before -jar");
        }
    }

    private static void reportMovedEndpoints(ConfigurableEnvironment environment) {
        Map<String, String> moved = new LinkedHashMap<>();
        Map.of("management.server.base-path", "", "management.endpoints.web.base-path", "/actuator")
                .forEach((name, usual) -> {
                    String path = environment.getProperty(name, usual);
                    if (!path.equals(usual) && !path.equals(usual + "/")) {
                        moved.put(name, path);
                    }
                });
        Binder.get(environment).bind(PATH_MAPPING, Bindable.mapOf(String.class, String.class))
                .ifBound(paths -> paths.forEach((endpoint, path) -> moved.put(PATH_MAPPING + "." + endpoint, path)));
        moved.forEach((name, path) -> SettingWarnings.warn(name + "=" + path + " moves the health or metrics endpoints;"
                + " the image's health check and the chart's probes expect them under /actuator"));
    }

    /** A secret or a keyring takes precedence over {@code kadmos.peer.insecure}. */
    private static void reportOpenPeerPort(ConfigurableEnvironment environment) {
        if (!Binder.get(environment).bind("kadmos.peer.insecure", Boolean.class).orElse(false)
                || Stream.of("kadmos.cluster.secret", "kadmos.cluster.keyring-dir")
                        .anyMatch(name -> !environment.getProperty(name, "").isBlank())) {
            return;
        }
        if ("token".equalsIgnoreCase(environment.getProperty("kadmos.http.auth.mode", "").strip())) {
            reportUseless("tokens");
        }
        if ("need".equalsIgnoreCase(environment.getProperty("server.ssl.client-auth", "").strip())) {
            reportUseless("client certificates");
        }
    }

    private static void reportUseless(String credentials) {
        SettingWarnings.warn("INSECURE: " + credentials + " protect nothing while kadmos.peer.insecure=true. Anyone"
                + " who can reach the UDP port can read and write all data. Set kadmos.cluster.secret or"
                + " kadmos.cluster.keyring-dir on all nodes.");
    }
}
