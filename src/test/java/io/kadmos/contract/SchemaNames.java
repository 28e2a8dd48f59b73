package io.kadmos.contract;

import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** The members and enumerated values of a JSON Schema, and the members of a JSON value, as paths. */
final class SchemaNames {

    private SchemaNames() {}

    /** Paths such as {@code nodes[].state} and {@code nodes[].state=active}. */
    static List<String> ofSchema(JsonNode document, JsonNode schema) {
        List<String> names = new ArrayList<>();
        walk(document, schema, "", names);
        return names;
    }

    /** Paths such as {@code nodes[].state}. */
    static List<String> ofValue(JsonNode value, String path) {
        List<String> names = new ArrayList<>();
        if (value.isArray()) {
            value.forEach(element -> names.addAll(ofValue(element, path + "[]")));
        }
        value.properties().forEach(member -> {
            names.add(child(path, member.getKey()));
            names.addAll(ofValue(member.getValue(), child(path, member.getKey())));
        });
        return names;
    }

    /** Follows a {@code $ref}, so that renaming a definition changes no public name. */
    static JsonNode resolve(JsonNode document, JsonNode node) {
        return node.has("$ref")
                ? resolve(document, document.requiredAt(node.get("$ref").asString().substring(1)))
                : node;
    }

    private static void walk(JsonNode document, JsonNode reference, String path, List<String> names) {
        JsonNode schema = resolve(document, reference);
        schema.path("enum").forEach(value -> names.add(path + "=" + value.asString()));
        schema.path("properties").properties().stream().filter(member -> member.getValue().isObject())
                .forEach(member -> {
                    names.add(child(path, member.getKey()));
                    walk(document, member.getValue(), child(path, member.getKey()), names);
                });
        if (schema.has("items")) {
            walk(document, schema.get("items"), path + "[]", names);
        }
        for (String combination : List.of("allOf", "anyOf", "oneOf")) {
            schema.path(combination).forEach(part -> walk(document, part, path, names));
        }
    }

    private static String child(String path, String name) {
        return path.isEmpty() ? name : path + "." + name;
    }
}
