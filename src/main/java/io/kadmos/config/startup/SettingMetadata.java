package io.kadmos.config.startup;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.json.JsonMapper;

/**
 * A setting as described by the configuration metadata on the class path. The metadata covers Spring Boot's settings
 * and those that the compiler extracts from {@code KadmosSettings}.
 *
 * @param name in lower case with hyphens, such as {@code kadmos.node.data-dir}
 * @param type the name of a Java type
 * @param description plain text, optionally followed by "Range:" and "Reason:" parts; may be empty
 * @param isRemoved whether the setting no longer has an effect
 * @param replacement the name of the setting that replaced it; null if there is none
 */
record SettingMetadata(String name, String type, String description, boolean isRemoved,
        @Nullable String replacement) {

    /** In the packaged jar, this file contains the metadata of all libraries as consecutive JSON objects. */
    private static final String RESOURCE = "META-INF/spring-configuration-metadata.json";
    private static final Pattern RANGE = Pattern.compile(" Range: (.*?)\\.(?: Reason: |$)");
    private static final Pattern REASON = Pattern.compile(" Reason: (.*)");

    /** Reads all metadata. Blocks for some tens of milliseconds. */
    static List<SettingMetadata> read() {
        List<SettingMetadata> all = new ArrayList<>();
        var json = new JsonMapper().readerFor(JsonNode.class);
        try {
            for (URL file : Collections.list(SettingMetadata.class.getClassLoader().getResources(RESOURCE))) {
                try (InputStream in = file.openStream(); MappingIterator<JsonNode> objects = json.readValues(in)) {
                    objects.forEachRemaining(object -> object.path("properties").values()
                            .forEach(each -> all.add(of(each))));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the configuration metadata", e);
        }
        return all;
    }

    /** Whether user-chosen names may follow this name: the keys of a map, or the fields of list elements. */
    boolean isOpen() {
        return type.startsWith("java.util.Map") || (type.startsWith("java.util.List") && !type.contains("java.lang."));
    }

    /** Whether the setting takes several values, separated by commas. */
    boolean isList() {
        return type.startsWith("java.util.List") || type.startsWith("java.util.Set") || type.endsWith("[]");
    }

    /** The description without the range and the reason. */
    String summary() {
        return description.split(" (Range|Reason): ", 2)[0];
    }

    /** The valid values, as words that complete "must be". */
    Optional<String> range() {
        return part(RANGE);
    }

    /** The reason for the default. */
    Optional<String> reason() {
        return part(REASON);
    }

    private Optional<String> part(Pattern pattern) {
        return pattern.matcher(description).results().map(match -> match.group(1)).findFirst();
    }

    private static SettingMetadata of(JsonNode property) {
        JsonNode deprecation = property.path("deprecation");
        return new SettingMetadata(property.path("name").asString(), property.path("type").asString(""),
                property.path("description").asString("").replaceAll("\\s+", " "),
                deprecation.path("level").asString("").equals("error"),
                deprecation.path("replacement").asStringOpt().orElse(null));
    }
}
