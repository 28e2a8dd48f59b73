package io.kadmos.config;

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
 * The names of all settings, and which of them a misspelt one means. The names in {@code application.yml}, which has
 * every setting of Kadmos, are known at once; the metadata of all libraries are only read for others. For one thread.
 */
final class SettingNames {

    /** Roots of settings. Names below others may serve as placeholders in files and belong to their authors. */
    private static final Pattern ROOTS = Pattern.compile("(kadmos|server|spring|management|logging)[._].*",
            Pattern.CASE_INSENSITIVE);
    /** What Spring Boot reads and has no metadata for. */
    private static final Set<String> UNDESCRIBED = Set.of("spring.application.json");
    private static final Pattern INDEX = Pattern.compile("\\[[^\\]]*]");
    private static final Pattern VARIABLE_INDEX = Pattern.compile("_[0-9]+(?=_|$)");

    private final SequencedMap<String, String> defaults;
    private final Set<String> bundled = new HashSet<>();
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

    /** The names of settings that need a value, because their default is one. */
    Collection<String> needingValues() {
        return defaults.entrySet().stream().filter(each -> !each.getValue().isBlank()).map(each -> each.getKey())
                .filter(each -> each.indexOf('[') < 0).toList();
    }

    /** What a setting is by default. */
    String defaultOf(String name) {
        return defaults.getOrDefault(name, "");
    }

    /** Whether a name, wherever it stands, can only be meant for a setting. */
    static boolean claims(String name) {
        return ROOTS.matcher(name).matches();
    }

    /** A name as Spring compares it: the case of letters, hyphens and underscores mean nothing. */
    static String flat(String name) {
        return name.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
    }

    /** The name of a list instead of one of its elements. */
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

    /** The setting that a misspelt name means: the one that took its place, or the most similar one. */
    Optional<String> meantBy(String name) {
        String flat = withoutIndex(flat(name));
        Optional<String> replacement = metadata().stream()
                .filter(each -> each.isRemoved() && flat(each.name()).equals(flat))
                .flatMap(each -> Stream.ofNullable(each.replacement())).findFirst();
        Optional<String> prefixed = Optional.of("kadmos." + name).filter(_ -> bundled.contains("kadmos." + flat));
        return replacement.or(() -> prefixed)
                .or(() -> Stream.concat(defaults.keySet().stream(), valid().map(SettingMetadata::name))
                        .filter(each -> Similarity.isClose(flat(each), flat))
                        .min(Comparator.comparingInt((String each) -> Similarity.edits(flat(each), flat))
                                .thenComparing(Comparator.naturalOrder())));
    }

    /** The variable that a misspelt one means. */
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
