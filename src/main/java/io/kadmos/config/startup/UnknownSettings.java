package io.kadmos.config.startup;

import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.core.env.CommandLinePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.StandardEnvironment;

import io.kadmos.config.settings.KadmosSettings;
import io.kadmos.config.settings.SettingException;
import io.kadmos.config.settings.SettingWarnings;

/**
 * Finds unknown setting names, which Spring would ignore silently. A name aborts startup if it is a near miss of a real
 * setting or looks like a security setting. Other names get a warning, because scripts, placeholders and other programs
 * use names of their own.
 */
final class UnknownSettings {

    /** Kubernetes and Docker put the addresses of services into the environment; a service may be called kadmos. */
    private static final Pattern SERVICE_LINK = Pattern.compile("[A-Z0-9_]+_(SERVICE_HOST|SERVICE_PORT(_[A-Z0-9_]+)?"
            + "|PORT(_[0-9]+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?)");
    private static final Pattern SERVICE_ADDRESS = Pattern.compile("(tcp|udp|sctp)://.*");
    /** An operator who sets a name in these groups relies on a protection that the node would not have. */
    private static final Pattern SECURITY = Pattern.compile("(kadmos[._](http[._]auth[._]|cluster[._](secret|keyring))"
            + "|(management[._])?server[._]ssl[._]|spring[._](ssl|security)[._]).*", Pattern.CASE_INSENSITIVE);
    /** A property source that Spring itself fills with information about the application. */
    private static final String APPLICATION_INFO = "applicationInfo";
    /** The variables of the command line client, which may share the node's environment. */
    private static final Set<String> OF_CLIENT = Set.of("KADMOS_URL", "KADMOS_TOKEN", "KADMOS_CA_FILE",
            "KADMOS_CERT_FILE", "KADMOS_KEY_FILE", "KADMOS_FENCE", "KADMOS_LEASE");
    private static final String KADMOS = "kadmos";

    private final SettingNames names;
    private final Set<String> refused = new LinkedHashSet<>();

    private UnknownSettings(SettingNames names) {
        this.names = names;
    }

    /** @throws SettingException listing all names that abort startup */
    static void check(ConfigurableEnvironment environment, SettingNames names) {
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

    /** In files and arguments, the binding of {@link KadmosSettings} would refuse any unknown name below its prefix. */
    private void properties(EnumerablePropertySource<?> source) {
        boolean isCommandLine = source instanceof CommandLinePropertySource;
        boolean isBound = !source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        Stream.of(source.getPropertyNames())
                .filter(each -> SettingNames.claims(each) || (isCommandLine && !each.startsWith("otel.")))
                .filter(each -> !names.knows(each))
                .forEach(each -> report("unknown setting " + each, names.meantBy(each), names.isNearMiss(each)
                        || SECURITY.matcher(each).matches() || (isBound && each.startsWith(KADMOS + "."))));
    }

    /** The environment is shared with other programs, so only a KADMOS_* variable can abort startup. */
    private void variables(EnumerablePropertySource<?> source) {
        Stream.of(source.getPropertyNames()).filter(SettingNames::claims).filter(each -> !OF_CLIENT.contains(each))
                .filter(each -> !isServiceLink(each, Objects.toString(source.getProperty(each), "")))
                .filter(each -> each.indexOf('.') < 0 ? !names.knowsVariable(each) : !names.knows(each)).sorted()
                .forEach(each -> report("unknown environment variable " + each, names.variableMeantBy(each),
                        each.regionMatches(true, 0, KADMOS, 0, KADMOS.length())
                                && (names.isNearMiss(each.replace('_', '.')) || SECURITY.matcher(each).matches())));
    }

    private void report(String problem, Optional<String> meant, boolean isRefused) {
        String suggestion = meant.map(name -> "; did you mean " + name + "?").orElse("");
        if (isRefused) {
            refused.add(problem + suggestion);
        } else {
            SettingWarnings.warn(problem + " has no effect" + suggestion);
        }
    }

    private static boolean isServiceLink(String variable, String value) {
        return SERVICE_LINK.matcher(variable).matches()
                && (!variable.contains("_PORT") || variable.contains("_SERVICE_") || variable.matches(".*_PORT_[0-9].*")
                        || SERVICE_ADDRESS.matcher(value).matches());
    }
}
