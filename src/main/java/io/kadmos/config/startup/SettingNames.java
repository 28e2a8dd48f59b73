package io.kadmos.config.startup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.io.ClassPathResource;

/**
 * Knows the names of all settings, and suggests corrections for misspelled names. The names in {@code application.yml},
 * which lists every Kadmos setting, are loaded eagerly. The library metadata is read only for other names. Not
 * thread-safe.
 */
final class SettingNames {

    /** Prefixes of settings. Names with other prefixes may be user-defined placeholders. */
    private static final Pattern ROOTS = Pattern.compile("(kadmos|server|spring|management|logging)[._].*",
            Pattern.CASE_INSENSITIVE);
    /** Settings that Spring Boot reads but has no metadata for. Every node sets the second one itself. */
    private static final Set<String> UNDESCRIBED = Set.of("spring.application.json",
            "spring.backgroundpreinitializer.ignore");
    /** What other programs call the option that names a configuration file. */
    private static final Pattern CONFIGURATION_FILE = Pattern.compile("(conf|config|configuration)(file|path)?");
    private static final Pattern INDEX = Pattern.compile("\\[[^\\]]*]");
    private static final Pattern VARIABLE_INDEX = Pattern.compile("_[0-9]+(?=_|$)");

    private final SequencedMap<String, String> defaults;
    private final Set<String> bundled = new HashSet<>(UNDESCRIBED);
    private @Nullable List<SettingMetadata> metadata;

    SettingNames() {
        defaults = defaults();
        defaults.keySet().forEach(each -> bundled.add(withoutIndex(flat(each))));
    }

    /** The settings in {@code application.yml} with their values there, in alphabetical order; blank for none. */
    static SequencedMap<String, String> defaults() {
        SequencedMap<String, String> defaults = new TreeMap<>();
        try {
            new YamlPropertySourceLoader().load("defaults", new ClassPathResource("application.yml")).stream()
                    .filter(EnumerablePropertySource.class::isInstance).map(each -> (EnumerablePropertySource<?>) each)
                    .forEach(source -> Stream.of(source.getPropertyNames())
                            .forEach(name -> defaults.put(name, Objects.toString(source.getProperty(name), ""))));
        } catch (IOException e) {
            throw new UncheckedIOException("application.yml cannot be read", e);
        }
        return defaults;
    }

    /** The names of the settings that have a non-empty default. */
    Collection<String> needingValues() {
        return defaults.entrySet().stream().filter(each -> !each.getValue().isBlank()).map(each -> each.getKey())
                .filter(each -> each.indexOf('[') < 0).toList();
    }

    /** The default value of a setting. */
    String defaultOf(String name) {
        return defaults.getOrDefault(name, "");
    }

    /** Whether a name has a prefix that is reserved for settings. */
    static boolean claims(String name) {
        return ROOTS.matcher(name).matches();
    }

    /** Normalizes a name as Spring does, ignoring case, hyphens and underscores. */
    static String flat(String name) {
        return name.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
    }

    /** Removes list indexes from a name. */
    static String withoutIndex(String name) {
        return INDEX.matcher(name).replaceAll("");
    }

    /** Whether there is a setting of this name. */
    boolean knows(String name) {
        String flat = withoutIndex(flat(name));
        return bundled.contains(flat) || valid().anyMatch(each -> matches(each, flat(each.name()), flat, "."));
    }

    /** Whether there is a setting that Spring reads from an environment variable of this name. */
    boolean knowsVariable(String variable) {
        String lower = VARIABLE_INDEX.matcher(variable.toLowerCase(Locale.ROOT)).replaceAll("").replaceAll("_$", "");
        return defaults.keySet().stream().flatMap(SettingNames::variables).anyMatch(lower::equals)
                || valid().anyMatch(each -> variables(each.name()).anyMatch(form -> matches(each, form, lower, "_")));
    }

    /** Whether a setting takes several values. */
    boolean isList(String name) {
        return valid().anyMatch(each -> each.isList() && flat(each.name()).equals(flat(name)));
    }

    /** Whether an unknown name is at most two letters away from a setting, or only lacks the prefix of Kadmos. */
    boolean isNearMiss(String name) {
        if (!name.contains(".")) {
            return false;
        }
        String letters = withoutIndex(flat(name)).replace(".", "");
        return bundled.contains("kadmos." + withoutIndex(flat(name)))
                || Stream.concat(defaults.keySet().stream(), valid().map(SettingMetadata::name))
                        .anyMatch(each -> Similarity.isTypo(flat(each).replace(".", ""), letters));
    }

    /** Suggests a setting for an unknown name: its replacement, its full name, or the most similar setting. */
    Optional<String> meantBy(String name) {
        String flat = withoutIndex(flat(name));
        Optional<String> replacement = metadata().stream()
                .filter(each -> each.isRemoved() && flat(each.name()).equals(flat))
                .flatMap(each -> Stream.ofNullable(each.replacement())).findFirst();
        return replacement.or(() -> abbreviatedBy(flat))
                .or(() -> Stream.concat(defaults.keySet().stream(), valid().map(SettingMetadata::name))
                        .filter(each -> Similarity.isClose(flat(each), flat))
                        .min(Comparator.comparingInt((String each) -> Similarity.edits(flat(each), flat))
                                .thenComparing(Comparator.naturalOrder())));
    }

    /** The shortest setting that ends with a name such as {@code data-dir} or {@code kadmos.auth.mode}. */
    private Optional<String> abbreviatedBy(String flat) {
        String letters = flat.replaceFirst("^kadmos\\.", "").replace(".", "");
        if (CONFIGURATION_FILE.matcher(letters).matches()) {
            return Optional.of("spring.config.additional-location");
        }
        return defaults.keySet().stream().filter(each -> each.startsWith("kadmos.") || each.startsWith("server."))
                .filter(each -> Stream.iterate(flat(each), rest -> rest.contains("."), SettingNames::withoutFirstPart)
                        .anyMatch(rest -> withoutFirstPart(rest).replace(".", "").equals(letters)))
                .min(Comparator.comparingInt(String::length));
    }

    private static String withoutFirstPart(String name) {
        return name.substring(name.indexOf('.') + 1);
    }

    /** Suggests an environment variable for a misspelled one. */
    Optional<String> variableMeantBy(String variable) {
        return meantBy(variable.replace('_', '.')).or(() -> Stream
                .concat(defaults.keySet().stream(), valid().map(SettingMetadata::name))
                .filter(each -> Similarity.isClose(flat(each).replace(".", ""), flat(variable)))
                .min(Comparator.comparingInt(each -> Similarity.edits(flat(each).replace(".", ""), flat(variable)))))
                .map(each -> each.replace("-", "").replace('.', '_').toUpperCase(Locale.ROOT));
    }

    private static boolean matches(SettingMetadata setting, String known, String given, String separator) {
        return given.equals(known) || (setting.isOpen() && given.startsWith(known + separator));
    }

    /** The two ways in which Spring writes a name as a variable: without hyphens, or with underscores for them. */
    private static Stream<String> variables(String name) {
        String lower = name.toLowerCase(Locale.ROOT).replace('.', '_');
        return Stream.of(lower.replace("-", ""), lower.replace('-', '_'));
    }

    private Stream<SettingMetadata> valid() {
        return metadata().stream().filter(each -> !each.isRemoved());
    }

    private List<SettingMetadata> metadata() {
        if (metadata == null) {
            metadata = Stream.concat(SettingMetadata.read().stream(), UNDESCRIBED.stream()
                    .map(each -> new SettingMetadata(each, "java.lang.String", "", false, null))).toList();
        }
        return metadata;
    }
}
