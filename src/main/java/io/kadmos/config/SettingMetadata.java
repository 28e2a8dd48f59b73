package io.kadmos.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.json.JsonMapper;

/**
 * A setting as the metadata on the class path describe it: Spring Boot's own settings and those of Kadmos, which the
 * compiler takes from {@link KadmosSettings}.
 *
 * @param name in lower case with hyphens, like {@code kadmos.node.data-dir}
 * @param type the name of a Java type
 * @param description a sentence; empty if there is none
 * @param isRemoved whether the setting has no effect any more
 * @param replacement the name of the setting that took its place; null if none did
 */
record SettingMetadata(String name, String type, String description, boolean isRemoved,
        @Nullable String replacement) {

    /** In the packaged jar the files of all libraries stand in this one, one object after the other. */
    private static final String RESOURCE = "META-INF/spring-configuration-metadata.json";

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
            throw new UncheckedIOException("the metadata of the settings cannot be read", e);
        }
        return all;
    }

    /** Whether names of the user's own choice stand behind this one: those of a map, or of the parts of a list. */
    boolean isOpen() {
        return type.startsWith("java.util.Map") || (type.startsWith("java.util.List") && !type.contains("java.lang."));
    }

    /** Whether the setting takes several values, separated by commas. */
    boolean isList() {
        return type.startsWith("java.util.List") || type.startsWith("java.util.Set") || type.endsWith("[]");
    }

    private static SettingMetadata of(JsonNode property) {
        JsonNode deprecation = property.path("deprecation");
        return new SettingMetadata(property.path("name").asString(), property.path("type").asString(""),
                property.path("description").asString(""), deprecation.path("level").asString("").equals("error"),
                deprecation.path("replacement").asStringOpt().orElse(null));
    }
}
