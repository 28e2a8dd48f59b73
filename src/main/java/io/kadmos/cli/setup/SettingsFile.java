package io.kadmos.cli.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.yaml.snakeyaml.error.YAMLException;

import io.kadmos.cli.common.Failure;

/** The settings in a node's {@code application.yml}, which an operator may have edited in any valid form. */
record SettingsFile(Map<ConfigurationPropertyName, String> values) {

    /** A missing file has no settings. */
    static SettingsFile read(Path file) throws IOException {
        Map<ConfigurationPropertyName, String> values = new LinkedHashMap<>();
        for (PropertySource<?> document : documentsOf(file)) {
            for (String name : ((EnumerablePropertySource<?>) document).getPropertyNames()) {
                values.put(ConfigurationPropertyName.adapt(name, '.'), String.valueOf(document.getProperty(name)));
            }
        }
        return new SettingsFile(values);
    }

    private static List<PropertySource<?>> documentsOf(Path file) throws IOException {
        try {
            return Files.exists(file)
                    ? new YamlPropertySourceLoader().load("node", new ByteArrayResource(Files.readAllBytes(file)))
                    : List.of();
        } catch (YAMLException e) { // its message quotes the file, which has the cluster secret
            throw new Failure(file + " must be valid YAML without duplicate keys");
        }
    }

    /** The value of a setting; null if it is absent or empty. */
    @Nullable String get(String name) {
        String value = values.get(ConfigurationPropertyName.of(name));
        return value == null || value.isEmpty() ? null : value;
    }

    List<String> namesMissingFrom(SettingsFile other) {
        return values.keySet().stream().filter(name -> !other.values.containsKey(name)).map(Object::toString).toList();
    }

    /** The settings that the other file lacks, or has with another value. */
    List<String> namesDifferingFrom(SettingsFile other) {
        return values.entrySet().stream().filter(each -> !each.getValue().equals(other.values.get(each.getKey())))
                .map(each -> each.getKey().toString()).toList();
    }
}
