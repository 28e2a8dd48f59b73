package io.kadmos.config.startup;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.core.env.CommandLinePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

import io.kadmos.config.settings.SettingException;
import io.kadmos.config.settings.SettingWarnings;

/**
 * Finds unknown setting names, which Spring would ignore silently. An unknown argument aborts startup, and so does an
 * unknown property that begins with {@code kadmos}, is a near miss of a real setting or looks like a security setting.
 * Other names get a warning, because placeholders and other programs use names of their own.
 */
final class UnknownSettings {

    /** Kubernetes and Docker links describe services in variables, and a service may have any name. */
    private static final Pattern SERVICE_LINK = Pattern.compile("(?s)[^=]+_((SERVICE_(HOST|PORT(_\\w+)?)|ENV_[^=]+"
            + "|PORT_[0-9]+_(TCP|UDP|SCTP)(_\\w+)?)=.*|PORT=(tcp|udp|sctp)://.*|NAME=/[^/]+/[^/]+)");
    /** An operator who sets a name in these groups relies on a protection that the node would not have. */
    private static final Pattern SECURITY = Pattern
            .compile("((management[._])?server[._]ssl|spring[._](ssl|security))[._].*", Pattern.CASE_INSENSITIVE);
    /** The beginnings of the words with which an operator would try to protect a node, or to say where its data is. */
    private static final Pattern ACCESS_OR_DATA = Pattern.compile("(?i)[._](auth(?!or(_|$))|token|jwt|oidc|oauth|m?tls"
            + "|ssl|https|cert|ca(_|$)|key|secret|pass|credential|admin|acl|access|allow|cors|origin|bind|listen"
            + "|(in)?secur|encrypt|audit|polic|quota|read_?only|data|db(_|$)|stor|disk|volume|persist|backup|cluster"
            + "|replic|seed|peer|join)");
    /** A property source that Spring itself fills with information about the application. */
    private static final String APPLICATION_INFO = "applicationInfo";
    /** The variables of the command line client and of the Compose file, which may share the node's environment. */
    private static final Set<String> OF_CLIENT = Set.of("KADMOS_URL", "KADMOS_TOKEN", "KADMOS_CA_FILE",
            "KADMOS_CERT_FILE", "KADMOS_KEY_FILE", "KADMOS_FENCE", "KADMOS_LEASE", "KADMOS_ALLOW_FULL_DISKS",
            "KADMOS_HOST", "KADMOS_CLIENT_CACHE", "KADMOS_TOKEN_FILE");
    private static final String KADMOS = "kadmos";

    private final SettingNames names;
    private final Set<String> refused = new LinkedHashSet<>();

    private UnknownSettings(SettingNames names) {
        this.names = names;
    }

    /** @throws SettingException listing all names that abort startup */
    static void check(ConfigurableEnvironment environment, SettingNames names) {
        hideServiceLinks(environment, names);
        UnknownSettings unknown = new UnknownSettings(names);
        environment.getPropertySources().stream().filter(EnumerablePropertySource.class::isInstance)
                .filter(each -> !each.getName().equals(APPLICATION_INFO))
                .map(each -> (EnumerablePropertySource<?>) each)
                .forEach(source -> {
                    if (source.getName().equals(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME)) {
                        unknown.variables(source);
                    } else {
                        unknown.properties(source);
                    }
                });
        if (!unknown.refused.isEmpty()) {
            throw new SettingException(String.join("; ", unknown.refused));
        }
    }

    /** A service called kadmos-peer would otherwise set {@code kadmos.peer.port} to its address. */
    private static void hideServiceLinks(ConfigurableEnvironment environment, SettingNames names) {
        String source = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        if (environment.getPropertySources().get(source) instanceof SystemEnvironmentPropertySource all) {
            Map<String, Object> kept = new HashMap<>(all.getSource());
            if (kept.keySet().removeIf(
                    each -> SettingNames.claims(each) && isServiceLink(each, all) && names.knowsVariable(each))) {
                environment.getPropertySources().replace(source, new SystemEnvironmentPropertySource(source, kept));
            }
        }
    }

    private void properties(EnumerablePropertySource<?> source) {
        boolean isCommandLine = source instanceof CommandLinePropertySource;
        Stream.of(source.getPropertyNames())
                .filter(each -> SettingNames.claims(each) || (isCommandLine && !each.startsWith("otel.")))
                .filter(each -> !names.knows(each))
                .forEach(each -> report("unknown setting " + each, names.meantBy(each),
                        isCommandLine || isOfKadmos(each) || names.isNearMiss(each)
                                || SECURITY.matcher(each).matches()));
    }

    /** The environment is shared with other programs, and install scripts set variables such as KADMOS_HOME. */
    private void variables(EnumerablePropertySource<?> source) {
        Stream.of(source.getPropertyNames()).filter(SettingNames::claims).filter(each -> !OF_CLIENT.contains(each))
                .filter(each -> !isServiceLink(each, source))
                .filter(each -> each.indexOf('.') < 0 ? !names.knowsVariable(each) : !names.knows(each)).sorted()
                .forEach(each -> {
                    Optional<String> meant = names.variableMeantBy(each);
                    report("unknown environment variable " + each, meant,
                            isOfKadmos(each) && (meant.isPresent() || ACCESS_OR_DATA.matcher(each).find()));
                });
    }

    private void report(String problem, Optional<String> meant, boolean isRefused) {
        String suggestion = meant.map(name -> "; did you mean " + name + "?").orElse("");
        if (isRefused) {
            refused.add(problem + suggestion);
        } else {
            SettingWarnings.warn(problem + " has no effect" + suggestion);
        }
    }

    private static boolean isOfKadmos(String name) {
        return name.regionMatches(true, 0, KADMOS, 0, KADMOS.length());
    }

    private static boolean isServiceLink(String variable, EnumerablePropertySource<?> source) {
        return SERVICE_LINK.matcher(variable + "=" + source.getProperty(variable)).matches();
    }
}
